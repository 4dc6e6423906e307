#include "tests/run_program.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <stdexcept>

#include <doctest/doctest.h>

#include "tests/paths.h"

namespace scrutineer::test {

std::string read_file(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  REQUIRE_MESSAGE(file.good(), "cannot read " << path);
  std::ostringstream text;
  text << file.rdbuf();
  return std::move(text).str();
}

ProgramResult run_shell(const std::string& command_line) {
  const TemporaryFolder folder;
  const std::string out = folder.path() + "/out";
  const std::string err = folder.path() + "/err";
  const std::string whole = "{ " + command_line + " ; } >'" + out + "' 2>'" + err + "'";
  const int status = std::system(whole.c_str());
  ProgramResult result;
  result.exit_status = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  result.out = read_file(out);
  result.err = read_file(err);
  return result;
}

ProgramResult run_scrutineer(const std::string& words) {
  return run_shell("'" + test_paths::program() + "' " + words);
}

TemporaryFolder::TemporaryFolder() {
  path_ = (std::filesystem::temp_directory_path() / "scrutineer-test-XXXXXX").string();
  if (mkdtemp(path_.data()) == nullptr) throw std::runtime_error("no temporary folder");
}

TemporaryFolder::~TemporaryFolder() {
  std::error_code error;
  std::filesystem::remove_all(path_, error);
}

std::string TemporaryFolder::write(const std::string& name, const std::string& text) const {
  const std::string file = path_ + "/" + name;
  std::ofstream(file, std::ios::binary) << text;
  return file;
}

std::string unbroken(const std::string& report) {
  std::string text;
  std::istringstream lines(report);
  for (std::string line; std::getline(lines, line); text += '\n') {
    const std::size_t indent = line.find_first_not_of(' ');
    const bool goes_on = !text.empty() && indent >= 4 && indent != std::string::npos;
    if (goes_on) text.back() = ' ';
    text += line.substr(goes_on ? indent : 0);
  }
  return text;
}

std::string without_next(const std::string& report) {
  const std::size_t next = report.rfind("\nnext   ");
  return next == std::string::npos ? report : report.substr(0, next + 1);
}

std::string steady_part(const std::string& report) {
  std::string text = without_next(report);
  for (std::size_t at = 0; (at = text.find("\ncost  ", at)) != std::string::npos;) {
    text.erase(at, text.find('\n', at + 1) - at);
  }
  return text;
}

}  // namespace scrutineer::test
