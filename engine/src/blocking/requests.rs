//! A client's requests: each can be started without waiting, or carried out whole.

use bytes::Bytes;

use super::cluster::Cluster;
use super::load::{LoadPlan, LoadReport};
use super::options::{Context, Cursor, GetOptions, PutOptions, Read, Scan, Ticket};
use super::start::RequestTerms;
use super::tickets::TicketEnd;
use crate::base::limits::BATCH_KEYS_MAX;
use crate::causal::{self, Token};
use crate::crdt::Change;
use crate::node::{Condition, Edit, Level, RequestKind, Table, client_key, full_key};
use crate::{Error, Result};

impl Cluster {
    /// Writes a value and lets virtual time run until W replicas have it. Returns the context of the write:
    /// hand it to the next write of the key, unless a get comes between.
    ///
    /// # Errors
    /// [`Error::Ambiguous`] when time ran out: the write may live on. [`Error::Unavailable`] when the node
    /// asked is down, [`Error::TooLarge`] and [`Error::InvalidArgument`] for bad arguments,
    /// [`Error::Conflict`] when too many siblings stand there, [`Error::Overloaded`] when the node has too much
    /// to do: nothing was written then.
    pub fn put(&mut self, key: &[u8], value: &[u8], options: &PutOptions) -> Result<Context> {
        let ticket = self.start_put(key, value, options)?;
        Ok(self.wait(ticket)?.context)
    }

    /// Reads the value, or siblings, that R replicas hold, and lets virtual time run until they answered.
    ///
    /// # Errors
    /// [`Error::Unavailable`] when too few answered in time, or the node asked is down.
    pub fn get(&mut self, key: &[u8], options: &GetOptions) -> Result<Read> {
        let ticket = self.start_get(key, options)?;
        self.wait(ticket)
    }

    /// Deletes what the context has seen or, without one, what the replicas hold now: it reads them first, as many as a
    /// read or a write asks for, whichever is more.
    ///
    /// # Errors
    /// As [`Cluster::put`].
    pub fn delete(&mut self, key: &[u8], options: &PutOptions) -> Result<Context> {
        let ticket = self.start_delete(key, options)?;
        Ok(self.wait(ticket)?.context)
    }

    /// Changes a replicated data type: adds to a counter, puts into a set, sets a field of a map. A change that removes
    /// takes away what its context has seen; without one it reads first, as a delete does.
    ///
    /// # Errors
    /// As [`Cluster::put`]; [`Error::InvalidArgument`] for a change that the table's kind does not know.
    pub fn update(&mut self, key: &[u8], change: &Change, options: &PutOptions) -> Result<Context> {
        let ticket = self.start_update(key, change, options)?;
        Ok(self.wait(ticket)?.context)
    }

    /// Changes a register where all conditions hold: the key's owners agree on it. Returns the register's new version
    /// and, of an [`Edit::Add`], the sum.
    ///
    /// # Errors
    /// [`Error::Conflict`] when a condition does not hold, [`Error::Unavailable`] when no majority of the owners was
    /// reached: nothing was changed then. [`Error::Ambiguous`] when time ran out with the change proposed: it may
    /// live on. [`Error::InvalidArgument`] for a table that is not of registers.
    pub fn cas(
        &mut self,
        key: &[u8],
        conditions: &[Condition],
        edit: Edit,
        options: &PutOptions,
    ) -> Result<Read> {
        let ticket = self.start_cas(key, conditions, edit, options)?;
        self.wait(ticket)
    }

    /// Adds to a counter, or to the number in a register, there where all conditions hold. Returns, of a register, the
    /// sum that it made and its version, and of a retry those of the first try.
    ///
    /// # Errors
    /// As [`Cluster::update`], or [`Cluster::cas`].
    pub fn increment(
        &mut self,
        key: &[u8],
        by: i64,
        conditions: &[Condition],
        options: &PutOptions,
    ) -> Result<Read> {
        let ticket = self.start_increment(key, by, conditions, options)?;
        self.wait(ticket)
    }

    /// Starts such an addition and returns at once.
    ///
    /// # Errors
    /// As [`Cluster::start_put`].
    pub fn start_increment(
        &mut self,
        key: &[u8],
        by: i64,
        conditions: &[Condition],
        options: &PutOptions,
    ) -> Result<Ticket> {
        match !conditions.is_empty() || self.holds_registers(options.table.as_deref())? {
            true => self.start_cas(key, conditions, Edit::Add(by), options),
            false => self.start_update(key, &Change::Add(by), options),
        }
    }

    /// Runs a load.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] for a plan past its limits, [`Error::Closed`] when the cluster was stopped
    /// on the way; failed requests are counted, not returned.
    pub fn load(&mut self, plan: &LoadPlan) -> Result<LoadReport> {
        self.as_line(|| plan.to_string(), |cluster| plan.run(cluster))
    }

    /// Reads several keys at once; one may fail where another does not.
    ///
    /// # Errors
    /// [`Error::TooLarge`] for more than [`BATCH_KEYS_MAX`] keys, [`Error::Closed`] when the cluster was stopped.
    pub fn get_many(&mut self, keys: &[&[u8]], options: &GetOptions) -> Result<Vec<Result<Read>>> {
        check_batch(keys.len())?;
        let tickets: Vec<_> = keys
            .iter()
            .map(|key| self.start_get(key, options))
            .collect();
        Ok(tickets
            .into_iter()
            .map(|ticket| self.wait(ticket?))
            .collect())
    }

    /// Writes several keys at once. Each is a write of its own: there is no promise across keys.
    ///
    /// # Errors
    /// As [`Cluster::get_many`].
    pub fn put_many(
        &mut self,
        pairs: &[(&[u8], &[u8])],
        options: &PutOptions,
    ) -> Result<Vec<Result<Context>>> {
        check_batch(pairs.len())?;
        let mut tickets = Vec::with_capacity(pairs.len());
        for (key, value) in pairs {
            tickets.push(self.start_put(key, value, options));
        }
        let waited = tickets
            .into_iter()
            .map(|ticket| Ok(self.wait(ticket?)?.context));
        Ok(waited.collect())
    }

    /// One page of a range scan in key order, from `from` on and up to `to` (left out; none reads to the end):
    /// at most `limit` keys. Hand the cursor back to go on.
    ///
    /// # Errors
    /// [`Error::Unavailable`] when too few nodes answered in time for every key to have R replicas,
    /// [`Error::InvalidArgument`] for a level that has zones.
    pub fn scan(
        &mut self,
        from: &[u8],
        to: Option<&[u8]>,
        limit: usize,
        cursor: Option<&Cursor>,
        options: &GetOptions,
    ) -> Result<Scan> {
        let ticket = self.start_scan(from, to, limit, cursor, options)?;
        match self.finish(ticket)? {
            TicketEnd::Scan(scan) => scan,
            TicketEnd::Read(_) => Err(Error::invalid("this request is not a scan")),
        }
    }

    /// Starts a put and returns at once, with no virtual time passed.
    ///
    /// # Errors
    /// For what can be refused at once; how the put ends, [`Cluster::wait`] tells.
    pub fn start_put(&mut self, key: &[u8], value: &[u8], options: &PutOptions) -> Result<Ticket> {
        let context = read_context(key, options.context.as_ref())?.unwrap_or_default();
        let value = Bytes::copy_from_slice(value);
        let kind = RequestKind::Put { value, context };
        self.start_write(key, kind, options)
    }

    /// Starts a delete and returns at once.
    ///
    /// # Errors
    /// As [`Cluster::start_put`].
    pub fn start_delete(&mut self, key: &[u8], options: &PutOptions) -> Result<Ticket> {
        let context = read_context(key, options.context.as_ref())?;
        self.start_write(key, RequestKind::Delete { context }, options)
    }

    /// Starts a change of a replicated data type and returns at once.
    ///
    /// # Errors
    /// As [`Cluster::start_put`].
    pub fn start_update(
        &mut self,
        key: &[u8],
        change: &Change,
        options: &PutOptions,
    ) -> Result<Ticket> {
        let part = change.clone();
        let kind = match read_context(key, options.context.as_ref())? {
            Some(context) if change.removes() => RequestKind::Remove {
                part: Box::new(part),
                context,
            },
            _ => RequestKind::Update(part),
        };
        self.start_write(key, kind, options)
    }

    /// Starts a change of a register and returns at once.
    ///
    /// # Errors
    /// As [`Cluster::start_put`].
    pub fn start_cas(
        &mut self,
        key: &[u8],
        conditions: &[Condition],
        edit: Edit,
        options: &PutOptions,
    ) -> Result<Ticket> {
        let conditions = conditions.to_vec();
        let serial = PutOptions {
            write: Some(options.write.unwrap_or(Level::Serial)),
            ..options.clone()
        };
        self.start_write(key, RequestKind::Cas { conditions, edit }, &serial)
    }

    fn start_write(
        &mut self,
        key: &[u8],
        kind: RequestKind,
        options: &PutOptions,
    ) -> Result<Ticket> {
        let terms = RequestTerms {
            table: self.table(options.table.as_deref())?,
            via: options.via,
            level: options.write.unwrap_or(self.config.write),
            timeout: options.timeout,
            to: &options.to,
            session: options.session.as_deref(),
            client: options.client,
        };
        let noted = self.journal.noted(&kind, || options.clone());
        let ticket = self.start(key, kind, terms, options.token.map(Token), options.ttl)?;
        self.journal.note_asked(ticket, key, noted);
        Ok(ticket)
    }

    /// Starts a get and returns at once.
    ///
    /// # Errors
    /// As [`Cluster::start_put`].
    pub fn start_get(&mut self, key: &[u8], options: &GetOptions) -> Result<Ticket> {
        let terms = self.terms_of(options)?;
        let noted = self
            .journal
            .noted(&RequestKind::Get, || options.for_write());
        let ticket = self.start(key, RequestKind::Get, terms, None, None)?;
        self.journal.note_asked(ticket, key, noted);
        Ok(ticket)
    }

    /// The terms of a read, which is at `serial` where the table holds registers and nobody says.
    fn terms_of<'a>(&self, options: &'a GetOptions) -> Result<RequestTerms<'a>> {
        let table = self.table(options.table.as_deref())?;
        let usual = match self.tables.get(table).is_some_and(Table::is_of_registers) {
            true => Level::Serial,
            false => self.config.read,
        };
        Ok(RequestTerms {
            table,
            via: options.via,
            level: options.read.unwrap_or(usual),
            timeout: options.timeout,
            to: &options.to,
            session: options.session.as_deref(),
            client: options.client,
        })
    }

    fn start_scan(
        &mut self,
        from: &[u8],
        to: Option<&[u8]>,
        limit: usize,
        cursor: Option<&Cursor>,
        options: &GetOptions,
    ) -> Result<Ticket> {
        let terms = self.terms_of(options)?;
        let table = terms.table;
        let from = match cursor {
            // The first key after the cursor's is it and one zero byte more.
            Some(Cursor(last)) if last.first() == Some(&table) => [last, &[0][..]].concat().into(),
            Some(_) => return Err(Error::invalid("this cursor belongs to another table")),
            None => full_key(table, from),
        };
        let to = to.map(|to| full_key(table, to));
        let kind = RequestKind::Scan { to, limit };
        // Each page is its own entry, because the caller may stop early or do something else between pages.
        let noted = self.journal.noted(&kind, || options.for_write());
        let key = from.clone();
        let ticket = self.start_full(from, kind, terms, None, None)?;
        self.journal.note_asked(ticket, client_key(&key), noted);
        Ok(ticket)
    }
}

fn check_batch(keys: usize) -> Result<()> {
    if keys <= BATCH_KEYS_MAX {
        return Ok(());
    }
    Err(Error::TooLarge {
        what: "batch (keys)",
        actual: keys,
        limit: BATCH_KEYS_MAX,
    })
}

fn read_context(key: &[u8], context: Option<&Context>) -> Result<Option<causal::Context>> {
    context
        .map(|context| causal::Context::decode(key, &context.0))
        .transpose()
}
