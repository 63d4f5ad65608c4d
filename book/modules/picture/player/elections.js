// The election timers and the leader's heartbeats at each moment of a run. Both come from the recording.

// A heartbeat's real flight is too short to see. It is drawn during this fraction of an election timeout before it
// arrives, for at most this many units of the film.
const [PULSE_TIMEOUTS, PULSE_UNITS_MAX] = [0.16, 0.9];
// While timers run, one second of playback covers this many election timeouts, unless the wait is very long.
const TIMEOUTS_PER_SECOND = 0.55;
const UNITS_PER_SECOND_MIN = 0.55;
const SAMPLE_UNITS = 0.01;

/** Returns the recorded heartbeats as frames with places. @param {Scene} scene */
const pulsesOf = ({ frames, leaders }, placeOf) => {
  const ends = new Map(frames.filter(({ kind }) => kind === "arrive" || kind === "lose").map((it) => [it.id, it]));
  const sent = frames.filter((it) => it.is_routine && it.label === "heartbeat" && ends.has(it.id));
  return sent.map((frame) => {
    const end = /** @type {Frame} */ (ends.get(frame.id));
    const arrival = placeOf(end.at);
    const early = Math.max(placeOf(end.at - (leaders?.election ?? 0) * PULSE_TIMEOUTS), arrival - PULSE_UNITS_MAX);
    return { ...frame, place: Math.min(placeOf(frame.at), early), end: { ...end, place: arrival } };
  });
};

/** @type {(scene: Scene, placeOf: (at: number) => number, timeAt: (place: number) => number) => Film["elections"]} */
export const followElections = (scene, placeOf, timeAt) => {
  const { timers = [], election = 0, mode } = scene.leaders ?? {};
  // Raft picks each timeout between one and two times the setting. All timers share that scale, so the emptiest dial
  // is the first to expire.
  const fullNs = mode === "raft" ? 2 * election : election;
  const changes = new Map();
  for (const timer of timers) {
    const replica = `${timer[2]} ${timer[1]}`;
    if (!changes.has(replica)) changes.set(replica, []);
    changes.get(replica).push(timer);
  }
  /** Most films are never drawn with heartbeats, so these are computed on first use. @type {Frame[] | undefined} */
  let pulses;

  return {
    timersAt({ at, view }, isEnd) {
      const left = new Map();
      for (const node of view?.replicas.keys() ?? []) {
        // A timer that restarts at this very instant still shows that it has expired, until time moves on.
        const deadline = changes.get(`${view?.partition} ${node}`)?.findLast(([it]) => it < at || isEnd)?.[3];
        if (deadline && view?.replicas.get(node)?.role !== "down" && view?.replicas.get(node)?.role !== "leader")
          left.set(node, Math.max(0, Math.min(1, (deadline - at) / fullNs)));
      }
      return left;
    },
    heartbeatsAt({ place, view }) {
      if (!view) return [];
      pulses ??= pulsesOf(scene, placeOf);
      const isFromLeader = ({ node, to }) => view.replicas.get(node)?.role === "leader" && view.replicas.has(to);
      return pulses.filter((it) => it.place < place && place < (it.end?.place ?? 0) && isFromLeader(it));
    },
    paceLimitAt(place) {
      if (timers.length === 0) return Infinity;
      const nsPerUnit = (timeAt(place + SAMPLE_UNITS) - timeAt(place)) / SAMPLE_UNITS;
      return Math.max(UNITS_PER_SECOND_MIN, (election * TIMEOUTS_PER_SECOND) / Math.max(nsPerUnit, 1));
    },
  };
};
