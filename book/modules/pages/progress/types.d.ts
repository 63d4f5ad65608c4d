// The responses of the study calls `progress` and `drill-store`, as far as the pages use them.

interface StudyDay {
  date: string;
  answers: number;
  right: number;
  challenges: number;
  drawings: number;
}

interface ProgressReport {
  /** Whether the learner has built a store, in a challenge or a drill. */
  has_store: boolean;
  lessons: { lesson: number; title: string }[];
  totals: { challenges: number; drawings: number; interviews: number };
  history: StudyDay[];
  weak: { name: string; is_misconception: boolean; truth: string; href: string; heading: string | null }[];
  interviews: { begun_ms: number; scenario: string; sources: { label: string; marks: [string, number][] }[] }[];
}

interface StudyReplies {
  progress: ProgressReport;
  "drill-store": { sheets: StoreSheet[] };
}
