// The types that the study pages share.

/// <reference path="../../generated/calls.d.ts" />

/** A round of questions. A result without a verdict is a skipped question. */
interface ReviewRound {
  mode: RoundMode;
  lesson?: number;
  count: number;
  seed?: number;
  results: { question: QuizQuestion; verdict?: Verdict }[];
  step?: ReviewStep;
  isOver?: boolean;
  /** The verdict for the question of `step`, once it is answered. */
  verdict?: Verdict;
}

interface StudyParts {
  percent(share: number): string;
  counted(count: number, noun: string): string;
  sentence(text: string): string;
  link(text: string, href: string, className?: string): HTMLAnchorElement;
  action(text: string, onclick: () => unknown, isPrimary?: boolean): HTMLButtonElement;
  row(...children: Children): HTMLElement;
  aside(...children: Children): HTMLElement;
  heading(text: string): HTMLElement;
  fold(title: string, ...children: Children): HTMLDetailsElement;
  clockText(seconds: number): string;
  openDialog(parent: Element, properties: Partial<HTMLDialogElement>, ...children: Children): HTMLDialogElement;
  reread(place: { href?: string; heading?: string | null }): HTMLElement;
  wholeNumber(name: string, max: number): number | undefined;
  exitLink(): HTMLElement;
  steps(label: string, done: number, total: number): HTMLElement;
  guarded(place: HTMLElement, work: () => Promise<unknown>): () => Promise<void>;
  failure(error: Error, retry: () => unknown): Children;
  screen(root: HTMLElement, render: () => Promise<Children>): Promise<void>;
  focus(root: HTMLElement): void;
  describeAnswers(path: StudyPath): string;
  describeNext(path: StudyPath): string;
  leaveTask(id?: string): Promise<void>;
  continueLink(href?: string): HTMLAnchorElement;
  nextStep(path: StudyPath, ...more: Children): HTMLElement;
  exportReminder(): Promise<HTMLElement | "">;
}
