//! Leases: locks that expire automatically, built on compare-and-set.
//!
//! A lease is a register that stores the holder's name with a TTL:
//!
//! | Call | Change to the register | Condition |
//! |---|---|---|
//! | [`Cluster::acquire_lease`] | put the holder, with `ttl` | no value: never written, released or expired |
//! | [`Cluster::renew_lease`] | put the holder, with `ttl` | the version is unchanged and the lease hasn't expired |
//! | [`Cluster::release_lease`] | delete | the version is unchanged |
//!
//! A client can wrongly believe that it still holds a lease, and no lock service can prevent that (Kleppmann 2016, "How
//! to do distributed locking"). There are two causes:
//!
//! - **Process pauses.** The holder stalls (garbage collection, a page fault, a slow network) between checking the
//!   clock and writing. It resumes after another client has acquired the lease, and still sends its write. Only the
//!   protected resource can reject that write. The fencing token, [`Lease::token`], increases with each acquisition, so
//!   the resource remembers the highest token it has seen and rejects lower ones. Chubby calls this token a sequencer
//!   (Burrows 2006, section 2.4). The resource must store that token itself, not the lock service.
//! - **Clock skew.** The node that receives the request sets the expiration time from its wall clock, and the node that
//!   receives the next request checks it against its own clock. If the second clock is ahead, the lease expires before
//!   [`Lease::until`], and two clients believe they hold it. The fencing token again decides which write is accepted,
//!   because it comes from consensus and doesn't depend on any clock.
//!
//! A lease alone is enough to avoid duplicate work. To protect data, the resource must also check the fencing token.

use core::time::Duration;

use super::cluster::Cluster;
use super::options::{PutOptions, Ticket};
use crate::base::time::Mono;
use crate::node::{Condition, Edit};
use crate::{Error, Result};

/// The resolution of wall clocks. A lease can expire up to this much earlier than its TTL implies.
const WALL_STEP: Duration = Duration::from_millis(1);

/// A client's view of a lease that it acquired.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lease {
    /// The name of the lease, which is also the key of its register.
    pub name: String,
    /// The name of the client that holds the lease.
    pub holder: String,
    /// The fencing token, which the protected resource must check. It is the register's version at the time of
    /// acquisition, so it is higher than every earlier token, even after a release or expiration. Renewals don't change
    /// it.
    pub token: u64,
    /// The register's current version, which the next renewal or release uses as its compare-and-set condition.
    pub version: u64,
    /// The time until which the holder can rely on the lease, on the clock of [`Cluster::now`]. The TTL is counted from
    /// before the request was sent.
    pub until: Mono,
}

impl Cluster {
    /// Acquires a lease for `ttl`. It takes the options of [`Cluster::cas`], except `token` and `ttl`.
    ///
    /// In this example, a paused holder resumes with an old fencing token, and the resource rejects its write:
    ///
    /// ```
    /// use core::time::Duration;
    /// use kvorum::Code;
    /// use kvorum::blocking::{Cluster, ClusterConfig, Conflict, PutOptions};
    ///
    /// /// A file that rejects writes whose fencing token is lower than the highest it has seen.
    /// #[derive(Default)]
    /// struct File { newest: u64, text: String }
    ///
    /// impl File {
    ///     fn write(&mut self, token: u64, text: &str) -> bool {
    ///         if token < self.newest {
    ///             return false;
    ///         }
    ///         (self.newest, self.text) = (token, text.to_owned());
    ///         true
    ///     }
    /// }
    ///
    /// let config = ClusterConfig { conflict: Conflict::Cas, seed: 7, ..ClusterConfig::default() };
    /// let (mut cluster, mut file) = (Cluster::simulated(config)?, File::default());
    /// let (ttl, usual) = (Duration::from_secs(10), PutOptions::default());
    ///
    /// let ann = cluster.acquire_lease("file", "ann", ttl, &usual)?;
    /// assert!(file.write(ann.token, "by ann"));
    /// let refused = cluster.acquire_lease("file", "bob", ttl, &usual).unwrap_err();
    /// assert_eq!(refused.code(), Code::Conflict);
    /// assert!(refused.to_string().contains("found 'ann'"));
    ///
    /// cluster.run_for(Duration::from_secs(11))?; // Ann is paused.
    /// let bob = cluster.acquire_lease("file", "bob", ttl, &usual)?;
    /// assert!(bob.token > ann.token && file.write(bob.token, "by bob"));
    ///
    /// assert!(!file.write(ann.token, "by ann again")); // Ann resumes, unaware that her lease expired.
    /// assert_eq!(cluster.renew_lease(&ann, ttl, &usual).unwrap_err().code(), Code::Conflict);
    /// assert_eq!(file.text, "by bob");
    /// # Ok::<(), kvorum::Error>(())
    /// ```
    ///
    /// # Errors
    /// Returns [`Error::Conflict`], which names the current holder, if the lease is taken. Returns [`Error::Ambiguous`]
    /// on a timeout: the lease may have been acquired without the client knowing, and in that case it becomes free
    /// after `ttl`. Other errors are the same as for [`Cluster::cas`].
    pub fn acquire_lease(
        &mut self,
        name: &str,
        holder: &str,
        ttl: Duration,
        options: &PutOptions,
    ) -> Result<Lease> {
        let asked = self.start_acquire_lease(name, holder, ttl, options)?;
        self.wait_lease(asked)
    }

    /// Starts acquiring a lease and returns immediately. Call [`Cluster::wait_lease`] to get the result.
    ///
    /// # Errors
    /// Fails if the request is rejected before it is sent, for example because an option is invalid.
    pub fn start_acquire_lease(
        &mut self,
        name: &str,
        holder: &str,
        ttl: Duration,
        options: &PutOptions,
    ) -> Result<LeaseAsked> {
        let lease = Lease {
            name: name.to_owned(),
            holder: holder.to_owned(),
            token: 0,
            version: 0,
            until: self.now(),
        };
        self.start_put_lease(
            LeaseCall::Acquire,
            lease,
            &[Condition::Absent],
            ttl,
            options,
        )
    }

    /// Renews a lease for `ttl`, counted from now. The fencing token doesn't change.
    ///
    /// # Errors
    /// Returns [`Error::Conflict`] if the lease has expired or another client holds it. Returns [`Error::Ambiguous`] on
    /// a timeout: rely only on the old expiration time, and then acquire the lease again. Other errors are the same as
    /// for [`Cluster::cas`].
    pub fn renew_lease(
        &mut self,
        lease: &Lease,
        ttl: Duration,
        options: &PutOptions,
    ) -> Result<Lease> {
        let asked = self.start_renew_lease(lease, ttl, options)?;
        self.wait_lease(asked)
    }

    /// Starts renewing a lease and returns immediately.
    ///
    /// # Errors
    /// Fails if the request is rejected before it is sent, for example because an option is invalid.
    pub fn start_renew_lease(
        &mut self,
        lease: &Lease,
        ttl: Duration,
        options: &PutOptions,
    ) -> Result<LeaseAsked> {
        let still = [Condition::Version(lease.version), Condition::Exists];
        self.start_put_lease(LeaseCall::Renew, lease.clone(), &still, ttl, options)
    }

    /// Releases a lease, so that another client can acquire it immediately.
    ///
    /// # Errors
    /// Returns [`Error::Conflict`] if another client has acquired the lease in the meantime. Other errors are the same
    /// as for [`Cluster::cas`], and the lease then expires on its own.
    pub fn release_lease(&mut self, lease: &Lease, options: &PutOptions) -> Result<()> {
        let asked = self.start_release_lease(lease, options)?;
        self.wait_lease(asked).map(drop)
    }

    /// Starts releasing a lease and returns immediately.
    ///
    /// # Errors
    /// Fails if the request is rejected before it is sent, for example because an option is invalid.
    pub fn start_release_lease(
        &mut self,
        lease: &Lease,
        options: &PutOptions,
    ) -> Result<LeaseAsked> {
        let still = [Condition::Version(lease.version)];
        let options = lease_write_options(options, None)?;
        let ticket = self.start_cas(lease.name.as_bytes(), &still, Edit::Delete, &options)?;
        Ok(LeaseAsked {
            ticket,
            step: LeaseCall::Release,
            lease: lease.clone(),
        })
    }

    /// Advances virtual time until a lease request finishes, and returns the updated lease. After a release, the
    /// returned lease is no longer valid.
    ///
    /// # Errors
    /// Same as [`Cluster::acquire_lease`], [`Cluster::renew_lease`] or [`Cluster::release_lease`].
    pub fn wait_lease(&mut self, asked: LeaseAsked) -> Result<Lease> {
        let LeaseAsked {
            ticket,
            step,
            lease,
        } = asked;
        let held = self.wait(ticket).map_err(|error| {
            let words = match step {
                LeaseCall::Acquire => format!("the lease '{}' is not free", lease.name),
                LeaseCall::Renew | LeaseCall::Release => describe_lost_lease(&lease),
            };
            prefix_conflict_message(error, words)
        })?;
        Ok(Lease {
            token: match step {
                LeaseCall::Acquire => held.version,
                LeaseCall::Renew | LeaseCall::Release => lease.token,
            },
            version: held.version,
            ..lease
        })
    }

    fn start_put_lease(
        &mut self,
        step: LeaseCall,
        lease: Lease,
        conditions: &[Condition],
        ttl: Duration,
        options: &PutOptions,
    ) -> Result<LeaseAsked> {
        let until = self.now().after(ttl.saturating_sub(WALL_STEP));
        let (options, holder) = (
            lease_write_options(options, Some(ttl))?,
            lease.holder.clone(),
        );
        let edit = Edit::Put(holder.into());
        let ticket = self.start_cas(lease.name.as_bytes(), conditions, edit, &options)?;
        Ok(LeaseAsked {
            ticket,
            step,
            lease: Lease { until, ..lease },
        })
    }
}

/// A handle to a lease request that has been started but not yet awaited.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeaseAsked {
    ticket: Ticket,
    step: LeaseCall,
    lease: Lease,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LeaseCall {
    Acquire,
    Renew,
    Release,
}

/// Builds the write options for a lease request, and rejects an idempotency key or a second TTL.
fn lease_write_options(options: &PutOptions, ttl: Option<Duration>) -> Result<PutOptions> {
    if options.token.is_some() {
        return Err(Error::invalid(
            "a lease does not accept an idempotency key (token=), because a retry would return the stale result of the \
             first attempt; wait until the lease expires, then acquire it again",
        ));
    }
    if options.ttl.is_some() && options.ttl != ttl {
        return Err(Error::invalid(
            "the ttl option doesn't apply to a lease; pass the lease's duration when you acquire or renew it",
        ));
    }
    Ok(PutOptions {
        ttl,
        ..options.clone()
    })
}

fn describe_lost_lease(lease: &Lease) -> String {
    format!(
        "{} no longer holds the lease '{}'",
        lease.holder, lease.name
    )
}

/// Prefixes a conflict error's message with `words`, which explain what it means for the lease.
fn prefix_conflict_message(error: Error, words: String) -> Error {
    match error {
        Error::Conflict { detail } => Error::Conflict {
            detail: format!("{words}: {detail}"),
        },
        other => other,
    }
}
