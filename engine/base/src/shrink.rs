//! Shrinks a failing test case to a smaller one that still fails.

/// Shrinks `items` to a smaller list for which `fails` still returns `true`.
///
/// The search removes chunks of items, starting with half the list and halving the chunk size each round. It starts
/// over until a full pass removes nothing. The first `kept` items are never removed, and `fails` is called at most
/// `tries_max` times.
///
/// ```
/// use kvorum::base::shrink::shrink_list;
///
/// let fails = |rest: &[u32]| Ok::<bool, ()>(rest.contains(&7) && rest.contains(&40));
/// assert_eq!(shrink_list((0..100).collect(), 0, 1_000, fails), Ok(vec![7, 40]));
/// ```
///
/// # Errors
/// Returns any error that `fails` returns.
pub fn shrink_list<T: Clone, E>(
    mut items: Vec<T>,
    kept: usize,
    tries_max: usize,
    mut fails: impl FnMut(&[T]) -> Result<bool, E>,
) -> Result<Vec<T>, E> {
    let mut tries = 0;
    loop {
        let before = items.len();
        let mut chunk = items.len() / 2;
        while chunk > 0 {
            let mut at = kept;
            while at < items.len() && tries < tries_max {
                let mut fewer = items.clone();
                fewer.drain(at..(at + chunk).min(items.len()));
                tries += 1;
                if fails(&fewer)? {
                    items = fewer;
                } else {
                    at += chunk;
                }
            }
            chunk /= 2;
        }
        if items.len() == before || tries >= tries_max {
            return Ok(items);
        }
    }
}
