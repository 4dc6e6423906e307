#include "cli/terminal/line_editor.h"

#include <histedit.h>

#include <algorithm>
#include <cstdio>
#include <utility>

namespace scrutineer::cli {

struct LineEditor::Parts {
  std::function<std::vector<std::string>()> offers;
  History* history = nullptr;
  EditLine* edit = nullptr;
};

namespace {

std::vector<std::string> matching(const std::string& line, const std::vector<std::string>& offers) {
  std::vector<std::string> all;
  for (const std::string& offer : offers) {
    if (offer.starts_with(line)) all.push_back(offer);
  }
  return all;
}

char* prompt(EditLine* /*edit*/) {
  static char text[] = "> ";
  return text;
}

}  // namespace

std::string completed(const std::string& line, const std::vector<std::string>& offers) {
  const std::vector<std::string> all = matching(line, offers);
  if (all.empty()) return line;
  std::string common = all.front();
  for (const std::string& one : all) {
    const auto end = std::mismatch(common.begin(), common.end(), one.begin(), one.end()).first;
    common.erase(end, common.end());
  }
  return common;
}

LineEditor::LineEditor(std::function<std::vector<std::string>()> offers)
    : parts_(std::make_unique<Parts>()) {
  using Complete = unsigned char (*)(EditLine*, wint_t);
  const Complete complete = [](EditLine* edit, wint_t) -> unsigned char {
    void* data = nullptr;
    el_get(edit, EL_CLIENTDATA, &data);
    const LineInfo* const info = el_line(edit);
    const std::string line(info->buffer, info->cursor);
    const auto all = matching(line, static_cast<Parts*>(data)->offers());
    const std::string text = completed(line, all);
    if (text.size() > line.size()) {
      el_insertstr(edit, text.c_str() + line.size());
      return CC_REFRESH;
    }
    if (all.size() < 2) return CC_REFRESH_BEEP;
    std::fputs("\n", stdout);
    for (const std::string& one : all) std::fprintf(stdout, "  %s\n", one.c_str());
    std::fflush(stdout);
    return CC_REDISPLAY;
  };
  parts_->offers = std::move(offers);
  parts_->history = history_init();
  parts_->edit = el_init("scrutineer", stdin, stdout, stderr);
  HistEvent event;
  history(parts_->history, &event, H_SETSIZE, 1000);
  history(parts_->history, &event, H_SETUNIQUE, 1);
  EditLine* const edit = parts_->edit;
  el_set(edit, EL_CLIENTDATA, parts_.get());
  el_set(edit, EL_PROMPT, prompt);
  el_set(edit, EL_EDITOR, "emacs");
  el_set(edit, EL_HIST, history, parts_->history);
  // The other el_set copies these names, and never frees them.
  el_wset(edit, EL_ADDFN, L"complete", L"Complete the line", complete);
  el_set(edit, EL_BIND, "^I", "complete", nullptr);
  // Ctrl-C is a key while a line is typed, and not a signal.
  el_set(edit, EL_SETTY, "-d", "-isig", nullptr);
  el_set(edit, EL_BIND, "^C", "em-kill-line", nullptr);
}

LineEditor::~LineEditor() {
  el_end(parts_->edit);
  history_end(parts_->history);
}

std::optional<std::string> LineEditor::read() {
  int length = 0;
  const char* const text = el_gets(parts_->edit, &length);
  if (text == nullptr || length <= 0) return std::nullopt;
  std::string line(text, static_cast<std::size_t>(length));
  while (!line.empty() && (line.back() == '\n' || line.back() == '\r')) line.pop_back();
  HistEvent event;
  if (!line.empty()) history(parts_->history, &event, H_ENTER, line.c_str());
  return line;
}

}  // namespace scrutineer::cli
