//! The HTTP contract: the program's OpenAPI 3.1 document is valid, and for any request a node
//! responds as the document specifies.

mod ask;
mod bookings;
mod changes;
mod console;
mod document;
mod generate;
mod generated_client;
mod images;
mod nodes;
mod offers;
mod people;
mod probes;
mod rules;
mod run;
mod script;
