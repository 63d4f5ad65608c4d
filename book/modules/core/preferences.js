// Small settings in local storage. If the browser blocks storage, a setting lasts only as long as the page.

/** @param {string} key @returns {string | null} */
export function readPreference(key) {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

/** @param {string} key @param {string | null} value Null removes the setting. */
export function writePreference(key, value) {
  try {
    if (value === null) localStorage.removeItem(key);
    else localStorage.setItem(key, value);
  } catch {
    // The page works without the setting.
  }
}

/** @typedef {{ anchor: string, taught: string[] }} ReadingPosition A step, and the challenges that wait for their explanation. */

/** @param {number} lesson @returns {ReadingPosition | undefined} */
export function readPosition(lesson) {
  const [anchor, ...taught] = readPreference(`kvorum-lesson-${lesson}`)?.split(" ") ?? [];
  return anchor ? { anchor, taught } : undefined;
}

/** @param {number} lesson @param {ReadingPosition | undefined} position */
export function writePosition(lesson, position) {
  writePreference(`kvorum-lesson-${lesson}`, position ? [position.anchor, ...position.taught].join(" ") : null);
}
