//! The guests of imported orders and of listed subscribers. The id of a guest is derived from their
//! address, so all imports find the same one without a look-up.

use std::collections::BTreeMap;

use boxoffice_api::backend::{BackendResult, Context, Failure};
use boxoffice_api::lists::sold::Buyer;
use boxoffice_ledger::accounts::{AccountLedger, IMPORT_BATCH_MAX};
use boxoffice_ledger::command::{AccountCommand, ImportCommand, NewGuest};
use boxoffice_ledger::ids::{EventId, UserId};

use crate::service::Service;
use crate::service::base::groups::by_group;

/// How often the id of an address can pass on, because its guest was erased or forgotten, or has
/// become an account with another address.
const GENERATIONS_MAX: u32 = 64;

impl Service {
    /// The first id of a buyer. Without an address, they are known by their name within one `order`
    /// of the event.
    pub(super) fn guest_key(&self, event: EventId, order: &str, buyer: &Buyer) -> UserId {
        let Buyer { email, name, .. } = buyer;
        if email.is_empty() {
            self.credentials.imported_guest(&format!("{event}\n{order}\n{name}"), 0)
        } else {
            self.credentials.imported_guest(email, 0)
        }
    }

    /// Creates those of these buyers that do not exist. Returns the guest of each
    /// [`Self::guest_key`].
    pub(super) async fn open_guests(
        &self,
        cx: Context,
        mut buyers: BTreeMap<UserId, &Buyer>,
    ) -> BackendResult<BTreeMap<UserId, UserId>> {
        let mut guests = BTreeMap::new();
        for generation in 0..GENERATIONS_MAX {
            let id_of = |key: UserId, buyer: &Buyer| match (generation, buyer.email.as_str()) {
                (0, _) => key,
                (_, "") => self.credentials.imported_guest(&key.to_string(), generation),
                (_, email) => self.credentials.imported_guest(email, generation),
            };
            let tried = buyers.iter().map(|(&key, &buyer)| (key, id_of(key, buyer), buyer));
            for (group, tried) in by_group(tried, |(_, user, _)| self.user_group(*user)) {
                for batch in tried.chunks(IMPORT_BATCH_MAX) {
                    let cx = cx.renewed();
                    let new = batch.iter().map(|&(_, user, buyer)| self.imported(user, buyer));
                    let command = AccountCommand::Import(ImportCommand::Guests(new.collect()));
                    self.write::<AccountLedger>(cx, group, &command).await?.check()?;

                    let users = batch.iter().map(|(_, user, _)| *user).collect();
                    let people = self.current_people(cx, users).await?;
                    for &(key, user, buyer) in batch {
                        if people.get(&user).is_some_and(|known| known.email == buyer.email) {
                            buyers.remove(&key);
                            guests.insert(key, user);
                        }
                    }
                }
            }
            if buyers.is_empty() {
                return Ok(guests);
            }
        }
        Err(Failure::Unknown)
    }

    fn imported(&self, user: UserId, buyer: &Buyer) -> NewGuest {
        let Buyer { email, name, language } = buyer.clone();
        NewGuest { user, email, name, link: self.first_guest_link(user), language }
    }
}
