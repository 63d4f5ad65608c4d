//! A latency histogram with fractional weights, which can also give the slowest of several requests.

/// A bin is identified by a float's exponent and its first six mantissa bits, so it is about 1% wide.
const BIN_SHIFT: u32 = 46;
const LATENCY_SECONDS_MIN: f64 = 1e-6;
const LATENCY_SECONDS_MAX: f64 = 1e3;
const FIRST_BIN: u64 = LATENCY_SECONDS_MIN.to_bits() >> BIN_SHIFT;

#[derive(Clone, Debug, Default)]
pub(crate) struct WeightedHistogram {
    bins: Vec<f64>,
}

impl WeightedHistogram {
    pub(crate) fn add(&mut self, seconds: f64, weight: f64) {
        let bits = seconds
            .clamp(LATENCY_SECONDS_MIN, LATENCY_SECONDS_MAX)
            .to_bits();
        let bin = ((bits >> BIN_SHIFT) - FIRST_BIN) as usize;
        if bin >= self.bins.len() {
            self.bins.resize(bin + 1, 0.0);
        }
        self.bins[bin] += weight;
    }

    /// Returns the middle and the weight of each bin that isn't empty.
    fn nonempty_bins(&self) -> impl Iterator<Item = (f64, f64)> {
        let bins = (FIRST_BIN..)
            .zip(&self.bins)
            .filter(|(_, weight)| **weight > 0.0);
        bins.map(|(bin, weight)| {
            (
                f64::from_bits((bin << BIN_SHIFT) | (1 << (BIN_SHIFT - 1))),
                *weight,
            )
        })
    }

    fn total_weight(&self) -> f64 {
        self.bins.iter().sum()
    }

    /// Adds requests that each wait for `fan_out` of the requests in `parts`.
    pub(crate) fn add_fan_out_latencies(&mut self, parts: &Self, fan_out: f64) {
        if fan_out == 1.0 {
            self.bins.resize(self.bins.len().max(parts.bins.len()), 0.0);
            return self
                .bins
                .iter_mut()
                .zip(&parts.bins)
                .for_each(|(sum, weight)| *sum += weight);
        }
        let (total, mut seen, mut previous) = (parts.total_weight(), 0.0, 0.0);
        for (seconds, weight) in parts.nonempty_bins() {
            seen += weight;
            let all_faster = libm::pow(seen / total, fan_out);
            self.add(seconds, (all_faster - previous) * total / fan_out);
            previous = all_faster;
        }
    }

    pub(crate) fn percentile(&self, fraction: f64) -> Option<f64> {
        let mut remaining = self.total_weight() * fraction;
        self.nonempty_bins().find_map(|(seconds, weight)| {
            remaining -= weight;
            (remaining <= 0.0).then_some(seconds)
        })
    }

    pub(crate) fn mean(&self) -> Option<f64> {
        let sum: f64 = self
            .nonempty_bins()
            .map(|(seconds, weight)| seconds * weight)
            .sum();
        (sum > 0.0).then(|| sum / self.total_weight())
    }
}
