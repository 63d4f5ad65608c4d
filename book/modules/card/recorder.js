// Records the microphone into memory. A recording is never stored or sent anywhere.

// Speech rarely exceeds a quarter of the full amplitude.
const LEVEL_GAIN = 4;
/** @type {Record<string, string>} */
const PROBLEMS = {
  NotAllowedError: "This page isn't allowed to use the microphone. You can allow it in your browser's site settings.",
  NotFoundError: "No microphone was found.",
  NotReadableError: "The microphone can't be opened. Another program may be using it.",
};

/** @type {() => Promise<Recording>} */
export const startRecording = async () => {
  if (!navigator.mediaDevices?.getUserMedia || !window.MediaRecorder)
    throw new Error(
      "This browser can't record here. Recording needs a page that is served over HTTPS or from localhost.",
    );
  /** @type {MediaStream | undefined} */
  let stream;
  const release = () => {
    for (const track of stream?.getTracks() ?? []) track.stop();
  };
  try {
    stream = await navigator.mediaDevices.getUserMedia({ audio: true });
    const recorder = new MediaRecorder(stream);
    /** @type {Blob[]} */
    const chunks = [];
    recorder.ondataavailable = ({ data }) => chunks.push(data);
    // The recorder also stops by itself if the microphone is unplugged.
    const stopped = new Promise((resolve) => recorder.addEventListener("stop", resolve));
    recorder.start();
    const audio = new AudioContext();
    const analyser = audio.createAnalyser();
    audio.createMediaStreamSource(stream).connect(analyser);
    const samples = new Float32Array(analyser.fftSize);
    return {
      level() {
        analyser.getFloatTimeDomainData(samples);
        return Math.min(1, LEVEL_GAIN * Math.max(...samples));
      },
      async stop() {
        if (recorder.state !== "inactive") recorder.stop();
        await stopped;
        release();
        if (audio.state !== "closed") audio.close().catch(() => {});
        const sound = new Blob(chunks, { type: chunks[0]?.type });
        return sound.size > 0 ? sound : undefined;
      },
    };
  } catch (error) {
    release();
    throw new Error(PROBLEMS[error.name] ?? `The recording could not be started (${error.message}).`);
  }
};
