// Stepping through the report. Everything is on the page without it: this hides all steps but the
// current one, marks it wherever it appears, and listens to keys, buttons and links.
(() => {
  "use strict";
  const all = (selector) => Array.from(document.querySelectorAll(selector));
  const steps = all(".step");
  const first = Number(steps[0].dataset.moment);
  const last = first + steps.length - 1;
  const position = document.querySelector(".stepper .position");
  const status = document.querySelector("#status");
  const panel = document.querySelector(".panel");
  const buttons = all(".stepper button");
  const goals = { first: () => first, back: () => current - 1, forth: () => current + 1, last: () => last };
  const opening = Number((document.querySelector(".step.decisive") ?? steps[0]).dataset.moment);
  let current = first;

  const mark = (selector, name) => all(selector).forEach((element) => element.classList.add(name));
  const unmark = (name) => all("." + name).forEach((element) => element.classList.remove(name));

  function show(moment, isAsked) {
    current = Math.max(first, Math.min(last, moment));
    const step = steps[current - first];
    unmark("current");
    unmark("cause");
    mark(`#board [data-moment="${current}"], #board [data-sent="${current}"]`, "current");
    mark(`.changes [data-moment="${current}"]`, "current");
    step.dataset.causes.split(" ").filter(Boolean).forEach((cause) => {
      mark(`#board .row[data-moment="${cause}"]`, "cause");
    });
    position.textContent = `Step ${current} of ${last}`;
    buttons.forEach((button) => {
      const goal = goals[button.dataset.go]();
      button.disabled = goal === current || first > goal || goal > last;
    });
    if (!isAsked) return;
    status.textContent = `Step ${current} of ${last}: ${step.dataset.action}`;
    history.replaceState(current, "", `#step-${current}`);
    reveal(step);
  }

  // Shows the step's row and its card. The title of a tall card matters more than its end.
  function reveal(step) {
    const row = document.querySelector(`#board .row[data-moment="${current}"]`);
    row?.scrollIntoView({ block: "nearest" });
    document.querySelector("#board").scrollIntoView({ block: "nearest" });
    const card = step.getBoundingClientRect();
    const buttonsEnd = document.querySelector(".stepper").getBoundingClientRect().bottom;
    const hidden = card.bottom + 4 - Math.min(innerHeight, panel.getBoundingClientRect().bottom);
    panel.scrollBy({ top: Math.min(Math.max(hidden, 0), card.top - buttonsEnd) });
  }

  function showLinked(isAsked) {
    const parts = /^#step-(\d+)$/.exec(location.hash);
    show(parts ? Number(parts[1]) : opening, isAsked);
  }

  const keys = { ArrowLeft: "back", ArrowRight: "forth", Home: "first", End: "last" };
  document.addEventListener("keydown", (event) => {
    const go = keys[event.key];
    if (!go || event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    show(goals[go](), true);
  });
  buttons.forEach((button) => {
    button.addEventListener("click", () => show(goals[button.dataset.go](), true));
  });
  document.addEventListener("click", (event) => {
    const link = event.target.closest('a[href^="#step-"]');
    if (!link) return;
    event.preventDefault();
    history.pushState(null, "", link.getAttribute("href"));  // Back then returns to the link.
    show(Number(link.getAttribute("href").slice("#step-".length)), true);
  });
  // After Back, the browser itself returns to the old place.
  addEventListener("hashchange", () => showLinked(history.state === null && location.hash !== ""));
  document.body.classList.add("stepping");
  showLinked(false);
  // The browser goes to the card that the address names, and would leave the head of the page and
  // the text above the card behind. Without such an address, the panel stays at "Why".
  addEventListener("load", () => requestAnimationFrame(() => {
    document.querySelector("#board .row.current")?.scrollIntoView({ block: "nearest" });
    panel.scrollTop = 0;
    scrollTo(0, 0);
    if (!location.hash && document.querySelector(".finding, .shapes")) return;  // above the board
    reveal(location.hash ? steps[current - first] : document.querySelector(".stepper"));
  }));
})();
