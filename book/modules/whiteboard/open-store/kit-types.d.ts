// The types of an open store without the whiteboard.

/** The looks of some parts, by their names. */
type PartMarks = Record<string, "good" | "warning" | "bad" | "active">;

/** A reply that has either edits or the whole new design. */
type HostedPartEdit = Omit<PartEdit, "edits"> & { edits?: SettingEdit[]; text?: string };
type PartEditCall = (
  call: "add-part" | "remove-part" | "set-store-setting",
  request: { text: string; store: string; name: string; value?: string },
) => Promise<HostedPartEdit>;

interface PartEditorOptions {
  hasTray?: boolean;
  /** Replaces the open store's own calls. */
  edit?: PartEditCall;
}

/** A design file, the ID of a store in it, and the title of its picture. */
type StoreSource = { text: string; store: string; name?: string };

interface MountedStore {
  /** The field for a part's name, which the host places. */
  editor: HTMLElement;
  /** Waits for the edits so far, and returns the design. */
  text(): Promise<string>;
  setText(text: string): Promise<void>;
  parts(): PartCard[];
  setEditable(isEditable: boolean): void;
  clearReply(): void;
  /** Plays a run in place of the map, or two runs of the same script side by side. */
  play(...runs: TitledRun[]): Promise<void>;
  /** Ends the run that is playing. */
  rest(): void;
  highlight(names: string[]): void;
  destroy(): void;
}
