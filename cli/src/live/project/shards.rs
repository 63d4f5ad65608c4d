//! The shard controller of stage 8. It keeps each shard's latest move in the data folder, so any node can resume it.

use std::fs::File;
use std::io;
use std::path::PathBuf;

use kvorum_project::protocol::{Layout, group_name};
use kvorum_server::cluster::ClusterFolder;
use kvorum_server::resp::Resp;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::files::{read_json, write_json_atomically};
use super::folder::MOVE_STAGE;
use super::gateway::{ClientSession, RequestGateway, unexpected_reply};
use super::host::{LiveHost, random_number};

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct ShardMove {
    from: usize,
    to: usize,
    epoch: u64,
    is_done: bool,
}

impl ShardMove {
    /// A shard that has never moved counts as a finished move to its first owner.
    pub(super) fn read_latest(
        folder: &ClusterFolder,
        layout: &Layout,
        shard: usize,
    ) -> io::Result<Self> {
        let first = layout.shards[shard];
        let unmoved = Self {
            from: first,
            to: first,
            epoch: 0,
            is_done: true,
        };
        Ok(read_json(&move_file_path(folder, shard))?.unwrap_or(unmoved))
    }

    pub(super) fn owner_group(&self) -> usize {
        if self.is_done { self.to } else { self.from }
    }
}

/// `KVORUM SHARD key`: returns the key's shard and the group that owns it.
pub(super) fn locate_key(host: &LiveHost, key: &str) -> Result<Resp, Resp> {
    let shard = host.cluster.layout.shard_for_key(key);
    let latest =
        ShardMove::read_latest(&host.folder, &host.cluster.layout, shard).map_err(Resp::err)?;
    Ok(Resp::array([
        Resp::from(shard),
        Resp::text(group_name(latest.owner_group())),
    ]))
}

/// `KVORUM MOVE shard group`: moves a shard, or resumes its unfinished move.
pub(super) fn move_shard(
    gateway: &mut RequestGateway<'_>,
    shard: &str,
    group: &str,
) -> Result<Resp, Resp> {
    let LiveHost {
        folder, cluster, ..
    } = gateway.host;
    let layout = &cluster.layout;
    if cluster.stage < MOVE_STAGE {
        return Err(Resp::err(format_args!(
            "to move shards, run `kvorum project serve {MOVE_STAGE}`"
        )));
    }
    let shard = shard
        .parse()
        .ok()
        .filter(|shard| *shard < layout.shards.len());
    let to = (0..layout.groups).find(|to| group_name(*to) == group);
    let (shard, to) = shard.zip(to).ok_or_else(|| {
        Resp::err(format_args!(
            "name a shard from 0 to {}, and a group from g1 to g{}",
            layout.shards.len() - 1,
            layout.groups
        ))
    })?;
    let path = move_file_path(folder, shard);
    let lock = File::create(path.with_extension("lock")).map_err(Resp::err)?;
    lock.try_lock()
        .map_err(|_| Resp::Error(format!("TRYAGAIN another client is moving shard {shard}")))?;
    let mut latest = ShardMove::read_latest(folder, layout, shard).map_err(Resp::err)?;
    let resume = |to| {
        format!(
            "shard {shard} is still moving; to finish that, run KVORUM MOVE {shard} {}",
            group_name(to)
        )
    };
    match (latest.is_done, latest.to == to) {
        (true, true) => return Ok(Resp::OK),
        (false, true) => {}
        (false, false) => return Err(Resp::err(resume(latest.to))),
        (true, false) => {
            latest = ShardMove {
                from: latest.to,
                to,
                epoch: latest.epoch + 1,
                is_done: false,
            };
            write_json_atomically(&path, &latest).map_err(Resp::err)?;
        }
    }
    // A resumed move must have the same idempotency key, so each shard has a fixed client.
    let mut session = ClientSession {
        name: format!("c{}", shard + 1),
        seq: latest.epoch,
        msg_id: random_number(),
    };
    let body = json!({
        "type": "move_shard", "shard": shard, "from": group_name(latest.from), "to": group, "epoch": latest.epoch,
    });
    let reply = gateway.send_with_retries(&mut session, body, layout.group_members(latest.from));
    let reply = reply.map_err(|_| Resp::Error(format!("AMBIGUOUS {}", resume(to))))?;
    if reply["type"] != "move_shard_ok" {
        return Err(unexpected_reply(&reply));
    }
    latest.is_done = true;
    write_json_atomically(&path, &latest).map_err(Resp::err)?;
    Ok(Resp::OK)
}

fn move_file_path(folder: &ClusterFolder, shard: usize) -> PathBuf {
    folder.0.join(format!("shard-{shard}.json"))
}
