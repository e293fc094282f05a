//! Tests of the API against a backend in memory: every route, every problem, hostile input, roles, live maps.

pub mod fake;
pub mod harness;

mod backups;
mod changes;
mod clients;
mod denied;
mod gates;
mod guests;
mod https;
mod identity;
mod imports;
mod inputs;
mod inspection;
mod limits;
mod media;
mod money;
mod nodes;
mod pages;
mod personal_data;
mod prices;
mod problems;
mod promos;
mod proxies;
mod queues;
mod roles;
mod routes;
mod searches;
mod shop;
mod shutdown;
mod sockets;
mod waitlists;
