//! The guests of imported orders and of listed subscribers. The id of a guest is derived from the
//! file, so a repeat finds the same one without a look-up.

use std::collections::BTreeMap;

use boxoffice_api::backend::{BackendResult, Context, Failure};
use boxoffice_api::lists::sold::Buyer;
use boxoffice_ledger::accounts::{AccountLedger, IMPORT_BATCH_MAX};
use boxoffice_ledger::command::{AccountCommand, ImportCommand, NewGuest};
use boxoffice_ledger::ids::{EventId, UserId};

use crate::new_id;
use crate::service::Service;
use crate::service::base::groups::by_group;

/// How often the id of a buyer can pass on, because its guest was erased or forgotten, or has
/// become an account with another address.
const GENERATIONS_MAX: u32 = 64;

impl Service {
    /// The first id of a buyer within one `order` of the event. A guest's link opens all that the
    /// guest has, and people forward e-mails, so no two orders share a guest.
    pub(super) fn guest_key(&self, event: EventId, order: &str, buyer: &Buyer) -> UserId {
        let Buyer { email, name, .. } = buyer;
        let person = if email.is_empty() { name } else { email };
        self.guest_id(&format!("{event}\n{order}\n{person}"), 0, buyer)
    }

    /// The first id of a subscriber. An address has the same one in all lists.
    pub(super) fn subscriber_key(&self, event: EventId, buyer: &Buyer) -> UserId {
        match buyer.email.as_str() {
            "" => self.guest_key(event, "", buyer),
            email => self.credentials.imported_guest(email, 0),
        }
    }

    /// Whether an import has created `user` for this buyer of an order. That still shows after the
    /// guest has changed their address here. Version 0.2.0 gave orders the ids of subscribers.
    pub(super) fn was_imported_as(
        &self,
        user: UserId,
        event: EventId,
        order: &str,
        buyer: &Buyer,
    ) -> bool {
        let keys = [self.guest_key(event, order, buyer), self.subscriber_key(event, buyer)];
        (0..GENERATIONS_MAX).any(|nth| keys.iter().any(|key| self.id_of(*key, nth, buyer) == user))
    }

    /// Creates those of these buyers that do not exist. Returns the guest of each
    /// [`Self::guest_key`] or [`Self::subscriber_key`].
    pub(super) async fn open_guests(
        &self,
        cx: Context,
        mut buyers: BTreeMap<UserId, &Buyer>,
    ) -> BackendResult<BTreeMap<UserId, UserId>> {
        let mut guests = BTreeMap::new();
        for generation in 0..GENERATIONS_MAX {
            let tried = buyers
                .iter()
                .map(|(&key, &buyer)| (key, self.id_of(key, generation, buyer), buyer));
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

    /// The id that a key has passed on to.
    fn id_of(&self, key: UserId, generation: u32, buyer: &Buyer) -> UserId {
        match generation {
            0 => key,
            _ if key == self.credentials.imported_guest(&buyer.email, 0) => {
                self.credentials.imported_guest(&buyer.email, generation)
            }
            _ => self.guest_id(&key.to_string(), generation, buyer),
        }
    }

    /// A guest with an address is in the slot of that address.
    fn guest_id(&self, identity: &str, generation: u32, buyer: &Buyer) -> UserId {
        let id = self.credentials.imported_guest(identity, generation);
        if buyer.email.is_empty() {
            return id;
        }
        UserId(new_id::in_slot(id.0, new_id::slot_of_email(&buyer.email)))
    }

    fn imported(&self, user: UserId, buyer: &Buyer) -> NewGuest {
        let Buyer { email, name, language } = buyer.clone();
        NewGuest { user, email, name, link: self.first_guest_link(user), language }
    }
}
