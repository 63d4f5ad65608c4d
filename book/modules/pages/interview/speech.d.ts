// The parts of the Web Speech API that TypeScript's library lacks.

interface SpeechRecognizer {
  processLocally?: boolean;
  onresult: (event: SpeechRecognitionEvent) => void;
  onerror: (event: SpeechRecognitionErrorEvent) => void;
  onend: () => void;
  start(): void;
  stop(): void;
  abort(): void;
}

interface SpeechRecognizerClass {
  new (): SpeechRecognizer;
  available?(options: object): Promise<"available" | "downloadable" | "downloading" | "unavailable">;
  install?(options: object): Promise<boolean>;
}

interface Window {
  SpeechRecognition?: SpeechRecognizerClass;
  webkitSpeechRecognition?: SpeechRecognizerClass;
}
