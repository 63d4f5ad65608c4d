/** The study calls plan by the learner's own days. */
export const zone = () => ({ utc_offset_minutes: -new Date().getTimezoneOffset() });
