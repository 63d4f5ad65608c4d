/** Compares JSON values, whatever the order of their fields. @param {any} one @param {any} other @returns {boolean} */
export function isSame(one, other) {
  if (!one || !other || typeof one !== "object" || typeof other !== "object") return one === other;
  return Object.keys({ ...one, ...other }).every((name) => isSame(one[name], other[name]));
}
