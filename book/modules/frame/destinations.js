// Marks the destination that the current page belongs to.

/** The pages of each destination. All other pages belong to the book. */
const DESTINATIONS = {
  index: /^(|index|introduction|progress)$/,
  review: /^(review|speaking|drill)$/,
  interview: /^(interview|language-model)$/,
  whiteboard: /^(whiteboard|challenges)$/,
  exercises: /^(exercises|project.*)$/,
  settings: /^settings$/,
};

export function markDestination() {
  // Some hosts serve pages without their extension.
  const page = location.pathname.replace(/.*\/|\.html$/g, "");
  const destination = Object.entries(DESTINATIONS).find(([, pages]) => pages.test(page))?.[0] ?? "reference";
  const link = document.querySelector(`:is(.destinations, .top-tools) a[href*="${destination}.html"]`);
  if (link) link.ariaCurrent = destination === page || /^(|introduction)$/.test(page) ? "page" : "true";
}
