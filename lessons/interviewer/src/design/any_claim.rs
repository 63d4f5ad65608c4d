//! The one type for everything that a design can claim.

use core::fmt;
use core::time::Duration;

use kvorum_design::internal::DesignDrawing;
use kvorum_design_search::internal::{ClaimScope, SystemClaim, SystemGuarantee};

use super::{Claim, Design, ServiceClaim};
use crate::scenario::{OperationKind, Scenario};

/// A guarantee that a design claims or a requirement demands. Parsing, searching and curing take this type. Only the
/// simulator's runs differ between the variants.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum DesignClaim {
    /// A guarantee about the scenario's operations on the store.
    Store(Claim),
    Service(ServiceClaim),
    /// A guarantee in the field's words, such as `durable`, with its text.
    System(String, SystemClaim),
}

impl DesignClaim {
    pub(crate) fn parse(scenario: &Scenario, text: &str) -> Result<Self, String> {
        match ServiceClaim::parse(text) {
            Some(claim) => claim.map(Self::Service),
            None if Claim::has_known_form(text) => Claim::read(scenario, text).map(Self::Store),
            None => {
                // A claim's meaning depends only on the operations, which every design for a scenario shares.
                let mut drawing = DesignDrawing::default();
                drawing.add_box("client", "client", &[]);
                drawing.add_box("store", "store", &[]);
                drawing.add_arrow("client", "store", &[]);
                super::graph::add_operations(&mut drawing, scenario);
                match SystemClaim::parse(text, &drawing.read().map_err(|it| it.message)?) {
                    Ok(claim) => Ok(Self::System(text.trim().to_owned(), claim)),
                    Err(_) => Claim::read(scenario, text).map(Self::Store),
                }
            }
        }
    }

    /// Returns the claims about single operations that this one includes, within its scope.
    pub(crate) fn store_claims(&self, scenario: &Scenario) -> Vec<Claim> {
        use OperationKind::{Add, Count, Delete, Put, Read, Take};
        const WRITES: &[OperationKind] = &[Put, Add, Delete, Count, Take];

        let claim = match self {
            Self::Store(claim) => return vec![claim.clone()],
            Self::Service(_) => return Vec::new(),
            Self::System(_, claim) => claim,
        };
        let is_read = |index: usize| scenario.operations[index].kind == Read;
        let is_about_any = matches!(claim.guarantee, SystemGuarantee::Available(_));
        let is_named = |index| {
            claim.operations.contains(&index)
                || claim
                    .operations
                    .iter()
                    .all(|&it| !is_about_any && is_read(it) != is_read(index))
        };
        let names = |kinds: &[OperationKind]| {
            let all = scenario.operations.iter().enumerate();
            Vec::from_iter(
                all.filter(|(index, it)| kinds.contains(&it.kind) && is_named(*index))
                    .map(|(_, it)| it.name.clone()),
            )
        };
        let each = |kinds: &[OperationKind], make: &dyn Fn(String) -> Claim| {
            Vec::from_iter(names(kinds).into_iter().map(make))
        };
        let mut claims = match claim.guarantee {
            SystemGuarantee::Durable => each(WRITES, &Claim::Kept),
            SystemGuarantee::ExactlyOnce => each(&[Count], &Claim::CountsOnce),
            SystemGuarantee::OneWinner => each(&[Take], &Claim::OneWins),
            SystemGuarantee::StaysDeleted => each(&[Delete], &|_| Claim::StaysDeleted),
            SystemGuarantee::MinorityRejects => each(WRITES, &Claim::MinorityRefuses),
            SystemGuarantee::Available(true) => each(&[&[Read], WRITES].concat(), &Claim::Answered),
            SystemGuarantee::Available(false) => {
                each(&[&[Read], WRITES].concat(), &Claim::MajorityServed)
            }
            SystemGuarantee::Expires(seconds) => {
                vec![Claim::Ends(Duration::from_secs_f64(seconds))]
            }
            SystemGuarantee::Fresh(seconds) => {
                let within = Duration::from_secs_f64(seconds);
                names(&[Read])
                    .iter()
                    .flat_map(|read| {
                        each(WRITES, &|write| Claim::Shows {
                            read: read.clone(),
                            write,
                            within,
                        })
                    })
                    .collect()
            }
            _ => Vec::new(),
        };
        // The search of the whole design accepts longer times than a script does.
        claims.retain(|it| Claim::read(scenario, &it.to_string()).is_ok());
        claims
    }

    /// Returns whether this claim includes `other`, under every fault.
    pub(crate) fn implies(&self, scenario: &Scenario, other: &Claim) -> bool {
        !matches!(self, Self::System(_, claim) if claim.scope != ClaimScope::Always)
            && self
                .store_claims(scenario)
                .iter()
                .any(|it| it.implies(other))
    }
}

impl From<&Claim> for DesignClaim {
    fn from(claim: &Claim) -> Self {
        Self::Store(claim.clone())
    }
}

impl fmt::Display for DesignClaim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Store(claim) => claim.fmt(f),
            Self::Service(claim) => claim.fmt(f),
            Self::System(text, _) => f.write_str(text),
        }
    }
}

impl Design {
    /// Returns the text of every claim: those in [`Design::claims`], and then those about the data services or the whole system.
    #[must_use]
    pub fn claim_sentences(&self) -> Vec<String> {
        self.all_claims().map(|claim| claim.to_string()).collect()
    }

    /// Returns every claim. Programs may edit the public field [`Design::claims`], so the store's claims are kept there.
    pub(crate) fn all_claims(&self) -> impl Iterator<Item = DesignClaim> {
        self.claims
            .iter()
            .map(DesignClaim::from)
            .chain(self.other_claims.iter().cloned())
    }

    pub(super) fn add_claim(&mut self, claim: DesignClaim) {
        match claim {
            DesignClaim::Store(claim) => self.claims.push(claim),
            other => self.other_claims.push(other),
        }
    }
}
