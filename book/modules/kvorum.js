// What the classic scripts in theme/ provide: the engine, storage, and helpers that build elements. Its type is in modules/picture/types.d.ts.
export const kvorum = window.kvorum;
export const { element, drawn, button, div, fold, listItems, refused, prose } = kvorum;
