// Makes asynchronous jobs take turns.

/**
 * Returns a function that runs its jobs one at a time.
 * @type {() => <Result>(work: () => Promise<Result>) => Promise<Result>}
 */
export const queue = () => {
  /** @type {Promise<any>} */
  let last = Promise.resolve();
  return (work) => {
    const done = last.then(work);
    last = done.catch(() => {});
    return done;
  };
};

// For knobs: what is asked for while `work` runs is done once afterwards, so that no calls pile up.
/** @type {(work: () => Promise<void>) => () => Promise<void>} */
export const coalesced = (work) => {
  let [isBusy, isWanted] = [false, false];
  return async () => {
    isWanted = true;
    if (isBusy) return;
    isBusy = true;
    try {
      while (isWanted) {
        isWanted = false;
        await work();
      }
    } finally {
      isBusy = false;
    }
  };
};
