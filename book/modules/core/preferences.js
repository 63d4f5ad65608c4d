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

export function preferenceKeys() {
  try {
    return Object.keys(localStorage);
  } catch {
    return [];
  }
}
