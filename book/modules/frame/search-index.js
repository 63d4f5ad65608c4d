// Loads mdBook's search index on first use, and ranks its results so that a term's definition comes first.
import { element } from "../core/elements.js";

/** @typedef {{ title: string, body: string, breadcrumbs: string }} IndexedSection */
/** @typedef {{ href: string, title: string, place: string, excerpt: string }} SearchResult */

const RESULTS_MAX = 20;
const EXCERPT_CHARS_MAX = 160;
/** These lists name a word more densely than the section that explains it. */
const LISTS = /^(Sources|Challenges|Exercises|Quiz|Cheat sheet|Essentials|Deep dives|More|In Kvorum.s source)$/;

/** Returns the lowercase words of a text, with a space before and after each. @param {string} text */
const words = (text) =>
  ` ${text
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, " ")
    .trim()} `;

/** Returns a lower number for a better match. @param {IndexedSection} section @param {string} query */
function rank({ title, body, breadcrumbs }, query) {
  const phrase = words(query);
  // A glossary entry can have two names, as in "compare-and-set (CAS)".
  const isNamed = title.split(/[(),]/).some((name) => [phrase, phrase.replace(/s $/, " ")].includes(words(name)));
  if (isNamed && breadcrumbs.startsWith("Glossary")) return 0;
  if (LISTS.test(title)) return 5;
  return isNamed ? 1 : words(title).includes(phrase) ? 2 : words(body).includes(phrase) ? 3 : 4;
}

/** @param {string} body @param {string} query */
function excerpt(body, query) {
  const found = body.toLowerCase().indexOf(query.toLowerCase());
  const start = found > EXCERPT_CHARS_MAX / 2 ? body.lastIndexOf(" ", found - EXCERPT_CHARS_MAX / 4) + 1 : 0;
  const text = body.slice(start);
  const shortened = text.length > EXCERPT_CHARS_MAX ? text.slice(0, EXCERPT_CHARS_MAX).replace(/\s+\S*$/, "…") : text;
  return start > 0 ? `…${shortened}` : shortened;
}

/** @param {string} src */
const loadScript = (src) =>
  new Promise((onload, onerror) => document.head.append(element("script", { src, onload, onerror })));

/**
 * @param {DOMStringMap} paths The paths of the site's root, the search library and the index.
 * @returns {Promise<(query: string) => SearchResult[]>}
 */
export async function loadSearchIndex({ root = "", library = "", index: indexPath = "" }) {
  // The index's script adds its data to this object.
  const page = /** @type {any} */ (Object.assign(window, { search: {} }));
  await Promise.all([loadScript(library), loadScript(indexPath)]);
  const { doc_urls: addresses, search_options: options } = page.search;
  const index = page.elasticlunr.Index.load(page.search.index);
  return (query) => {
    /** @type {{ ref: string }[]} */
    const found = index.search(query, options);
    const ranked = found.map(({ ref }) => {
      /** @type {IndexedSection} */
      const section = index.documentStore.getDoc(ref);
      return { section, href: root + addresses[ref], rank: rank(section, query) };
    });
    ranked.sort((one, other) => one.rank - other.rank);
    return ranked.slice(0, RESULTS_MAX).map(({ section, href, rank }) => ({
      href,
      title: section.title,
      place: section.breadcrumbs.split(" » ")[0],
      excerpt: excerpt(section.body, rank <= 2 ? "" : query),
    }));
  };
}
