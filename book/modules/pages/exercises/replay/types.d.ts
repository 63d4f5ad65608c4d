// The replies of `book/study/src/exercise/replay.rs`.

/** A part of the store that the learner can write. */
interface WritablePart {
  /** The part's name, as in the picture. */
  name: string;
  /** These three belong to its exercise. */
  id: string;
  number: string;
  title: string;
  is_passed: boolean;
}

interface CodeReplayStep {
  first_line: number;
  last_line: number;
  kind: "step" | "fault" | "violation";
  caption: string;
  node: string | null;
  badge: string | null;
  client: string | null;
  /** The number of SSTables that `node` searched, if the step measures that. */
  searched: number | null;
  calls: { summary: string; shown: { code: string; result: string; is_wrong: boolean }[]; printed: string[] };
}

/** A story that has run with the learner's code. */
interface CodeReplay {
  title: string;
  key: string;
  /** The names of the parts that the picture shows, and of those that are the learner's. */
  parts: string[];
  own_parts: string[];
  script: string;
  replay: CodeReplayStep[];
  /** There is no recording if the cluster didn't start. */
  ran: Ran | null;
  ends_well: boolean;
  conclusion: string;
  remark: string | null;
  /** The report of the failure that stopped the run, if one did. */
  headline: string | null;
  details: string[];
}
