// Reads and replaces everything that the site keeps in a browser, in the form of the files in `fixtures`.
import { readFileSync } from "node:fs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {{ version?: number, stores: Record<string, [string | number, any][]>, local: Record<string, string> }} Stored */

/** @param {string} name */
export const fixture = (name) => JSON.parse(readFileSync(new URL(`fixtures/${name}.json`, import.meta.url), "utf8"));

/** Leaves the tab on a blank page, so that no script of the site runs before the data is there. @param {Page} page @param {Stored} stored */
export const writeStorage = async (page, stored) => {
  await page.route("**/blank.html", (route) =>
    route.fulfill({ contentType: "text/html", body: '<link rel="icon" href="data:,">' }),
  );
  await page.goto(new URL("blank.html", page.url()).href);
  await page.evaluate(async ({ version = 1, stores, local }) => {
    Object.assign(localStorage, local);
    indexedDB.deleteDatabase("kvorum");
    const request = indexedDB.open("kvorum", version);
    request.onupgradeneeded = () => {
      for (const [name, entries] of Object.entries(stores)) {
        const store = request.result.createObjectStore(name, { autoIncrement: name === "log" });
        for (const [key, value] of entries) store.put(value, key);
      }
    };
    await new Promise((resolve) => request.addEventListener("success", resolve));
    request.result.close();
  }, stored);
};

/** @param {Page} page @returns {Promise<Stored>} */
export const readStorage = (page) =>
  page.evaluate(async () => {
    /** @param {IDBRequest} request */
    const read = (request) =>
      new Promise((resolve) => request.addEventListener("success", () => resolve(request.result)));
    const database = await read(indexedDB.open("kvorum"));
    /** @type {Stored["stores"]} */
    const stores = {};
    for (const name of database.objectStoreNames) {
      const store = database.transaction(name).objectStore(name);
      const [keys, values] = await Promise.all([read(store.getAllKeys()), read(store.getAll())]);
      stores[name] = keys.map((key, at) => [key, values[at]]);
    }
    database.close();
    return { version: database.version, stores, local: { ...localStorage } };
  });
