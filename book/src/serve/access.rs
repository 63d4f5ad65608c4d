//! Decides who may call the API, which runs code as the learner and changes the learner's files and progress.
//!
//! Every account on this machine can reach the port. A caller is accepted if the operating system confirms that it is the
//! learner's account. If the account cannot be verified, the caller must send this run's token in the header
//! `Authorization: Bearer TOKEN`. The pages themselves contain nothing private, so they need no token.

use std::fmt;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use axum::extract::{ConnectInfo, Request, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};

use super::live::http_error;
use super::peer::{self, Account};

/// The number of random bytes in a token.
const TOKEN_BYTES: usize = 24;

/// The access rules of one run of the server.
pub(crate) struct Access {
    port: u16,
    token: String,
    require_token: bool,
}

impl fmt::Debug for Access {
    /// Leaves out the token, which is a secret.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Access").finish_non_exhaustive()
    }
}

impl Access {
    /// Creates the rules for the server on `port`, with a new random token.
    pub(crate) fn new(port: u16, require_token: bool) -> io::Result<Self> {
        let mut bytes = [0; TOKEN_BYTES];
        getrandom::fill(&mut bytes).map_err(io::Error::other)?;
        Ok(Self {
            port,
            token: bytes.map(|byte| format!("{byte:02x}")).concat(),
            require_token,
        })
    }

    pub(crate) fn token(&self) -> &str {
        &self.token
    }

    /// Compares every byte, so that the response time does not reveal how much of a guess was right.
    fn has_valid_token(&self, headers: &HeaderMap) -> bool {
        let sent = headers.get(header::AUTHORIZATION);
        let sent = sent.and_then(|value| value.as_bytes().strip_prefix(b"Bearer "));
        sent.is_some_and(|sent| {
            let pairs = sent.iter().zip(self.token.bytes());
            let difference = pairs.fold(0, |bits, (sent, own)| bits | (sent ^ own));
            sent.len() == self.token.len() && difference == 0
        })
    }

    /// Returns the reason to reject this caller, if there is one.
    fn rejection_reason(&self, account: Account, headers: &HeaderMap) -> Option<&'static str> {
        match account {
            // The token is not enough here, because other accounts can read it in the browser's command line.
            Account::Other => Some("only the user account that started kvorum learn can use it"),
            Account::Own if !self.require_token => None,
            _ if self.has_valid_token(headers) => None,
            _ => Some(
                "the access token is missing or out of date; open the link that kvorum learn printed, \
                 including its ?token= part, and try again",
            ),
        }
    }
}

/// Rejects a request unless it comes from the learner.
pub(crate) async fn require_learner(
    State(access): State<Arc<Access>>,
    ConnectInfo(caller): ConnectInfo<SocketAddr>,
    request: Request,
    next: Next,
) -> Response {
    match access.rejection_reason(peer::caller_account(caller, access.port), request.headers()) {
        Some(why) => http_error(StatusCode::FORBIDDEN, why).into_response(),
        None => next.run(request).await,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn accepts(access: &Access, account: Account, token: Option<&str>) -> bool {
        let mut headers = HeaderMap::new();
        if let Some(token) = token {
            let value = format!("Bearer {token}").parse().unwrap();
            headers.insert(header::AUTHORIZATION, value);
        }
        access.rejection_reason(account, &headers).is_none()
    }

    #[test]
    fn an_unverified_caller_needs_the_exact_token_of_this_run() {
        let access = Access::new(4004, false).unwrap();
        let token = access.token();
        assert!(accepts(&access, Account::Unverified, Some(token)));
        assert!(!accepts(&access, Account::Unverified, None));
        let earlier = Access::new(4004, false).unwrap();
        for wrong in ["", &token[..47], &format!("{token}0"), earlier.token()] {
            assert!(!accepts(&access, Account::Unverified, Some(wrong)));
        }
    }

    #[test]
    fn a_verified_account_decides_with_or_without_a_token() {
        let access = Access::new(4004, false).unwrap();
        assert!(accepts(&access, Account::Own, None));
        assert!(accepts(&access, Account::Own, Some("from an earlier run")));
        assert!(!accepts(&access, Account::Other, None));
        assert!(!accepts(&access, Account::Other, Some(access.token())));
    }
}
