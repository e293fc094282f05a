//! Whole HTTP requests that a node passes to a replica of their group.

use std::net::IpAddr;

use boxoffice_api::backend::{
    BackendResult, Context, Failure, ForwardedRequest, ForwardedResponse, Headers, Owner, Shards,
};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_macros::async_trait;
use futures::{StreamExt, TryStreamExt};
use minicbor::bytes::ByteVec;

use super::Local;
use crate::service::Service;
use crate::service::base::replies::{ResponseHead, WireHeaders, WireResponse};
use crate::service::base::wire::Streamed;

impl Service {
    fn group_of(&self, owner: Owner) -> GroupId {
        match owner {
            Owner::Event(event) => self.event_group(event),
            Owner::EventSlot(slot) => self.counts.of_event_slot(slot.number()),
            Owner::User(user) => self.user_group(user),
            Owner::Group(group) => GroupId(group),
        }
    }
}

#[async_trait]
impl Shards for Service {
    fn holds(&self, owner: Owner) -> bool {
        let group = self.group_of(owner);
        self.shard.holds(group) || self.counts.kind(group).is_none()
    }

    fn holds_all(&self) -> bool {
        self.shard.is_whole()
    }

    async fn forward(
        &self,
        cx: Context,
        owner: Owner,
        request: ForwardedRequest,
    ) -> BackendResult<ForwardedResponse> {
        let ForwardedRequest { method, target, headers, body } = request;
        let ask = self.ask(cx, self.group_of(owner));
        let from = cx.from.map(|from| from.to_string()).unwrap_or_default();
        let Streamed { head: ResponseHead { status, headers, body }, more } = match method.as_str()
        {
            "GET" => ask.http_read(from, target, to_wire(headers)).await?,
            _ => ask.http_write(from, target, to_wire(headers), method, body.into()).await?,
        };
        let stream = more.map(|more| more.map_err(std::io::Error::other).boxed());
        Ok(ForwardedResponse { status, headers: from_wire(headers), body: body.into(), stream })
    }
}

impl Local<'_> {
    pub async fn http_read(
        self,
        from: String,
        target: String,
        headers: WireHeaders,
    ) -> BackendResult<WireResponse> {
        self.http_write(from, target, headers, "GET".into(), Vec::new().into()).await
    }

    pub async fn http_write(
        self,
        from: String,
        target: String,
        headers: WireHeaders,
        method: String,
        body: ByteVec,
    ) -> BackendResult<WireResponse> {
        let (api, from) = self
            .service
            .responder
            .api
            .get()
            .zip(from.parse::<IpAddr>().ok())
            .ok_or(Failure::NoQuorum(1000))?;
        let request =
            ForwardedRequest { method, target, headers: from_wire(headers), body: body.into() };
        let ForwardedResponse { status, headers, body, stream } =
            api.respond_to_peer(request, from).await.ok_or(Failure::Unknown)?;
        let more = stream.map(|stream| {
            stream.map_err(|_disconnected| boxoffice_raft::peers::calls::CallFailure::Lost).boxed()
        });
        Ok(Streamed {
            head: ResponseHead { status, headers: to_wire(headers), body: body.into() },
            more,
        })
    }
}

fn to_wire(headers: Headers) -> WireHeaders {
    headers.into_iter().map(|(name, value)| (name, value.into())).collect()
}

fn from_wire(headers: WireHeaders) -> Headers {
    headers.into_iter().map(|(name, value)| (name, value.into())).collect()
}
