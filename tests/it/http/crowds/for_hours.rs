//! Crowds that last, with people who give up, mistype and retry. They earn little credit, so they
//! depend on the refills.

use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::http::Client;
use boxoffice_tests::people::{self, new_email};
use boxoffice_tests::queue::code_in;
use boxoffice_tests::shop::{self, CARD_THAT_PAYS};
use futures::future::join_all;
use serde_json::json;

use super::{BAD_CARD, CodeRoute, TYPO};
use crate::http::house::{House, MINUTE, best, within_request_limits};

#[tokio::test]
#[ignore = "long campaign"]
async fn all_3960_fans_of_a_carrier_get_a_code_although_12_percent_never_enter_it() {
    let _permit = permit(Load::Heavy);
    let house = House::start().await;
    for minute in 0..120 {
        let fans = (minute * 33..(minute + 1) * 33).map(async |fan: u32| {
            let phone = house.client(&format!("2001:db8:{:x}:{:x}00::1", fan / 256, fan % 256));
            let email = new_email("fan");
            let message = house.ask_for_code(&phone, &email).await;
            if fan % 25 >= 3 {
                house.queue.fan(phone, &json!({"email": email, "code": code_in(&message)})).await;
            }
        });
        join_all(fans).await;
        house.cluster.refill_for(MINUTE);
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn forty_people_choose_seats_after_a_phone_has_held_and_released_300_times() {
    let house = House::start().await;
    let wifi = house.neighbour(1);
    let phone = people::guest(&wifi, &new_email("restless")).await;
    for _ in 0..300 {
        hold_and_release(&house, &phone).await;
    }

    house.cluster.refill_for(30 * MINUTE);
    let people = (0..40).map(async |seat| {
        let guest = people::guest(&wifi, &new_email("fan")).await;
        shop::hold(&guest, &house.event, &[seat]).await.expect(201);
    });
    join_all(people).await;
}

/// Somebody comes each minute, and only a third of them buy.
#[tokio::test]
#[ignore = "long campaign"]
async fn a_campus_is_served_for_four_hours() {
    let _permit = permit(Load::Heavy);
    let house = House::start().await;
    let wifi = house.neighbour(1);
    for _ in 0..40 {
        let visits = VISITS.map(|visit| visit.play(&house, &wifi));
        join_all(visits).await;
        house.cluster.refill_for(6 * MINUTE);
    }
}

#[derive(Clone, Copy)]
enum Visit {
    Buys,
    BuysWithSecondCard,
    MistypesAddress,
    MistypesPromoCode,
    TriesSeats,
    HasNoMoney,
}

const VISITS: [Visit; 6] = [
    Visit::Buys,
    Visit::BuysWithSecondCard,
    Visit::MistypesAddress,
    Visit::MistypesPromoCode,
    Visit::TriesSeats,
    Visit::HasNoMoney,
];

impl Visit {
    async fn play(self, house: &House, wifi: &Client) {
        let email = new_email("student");
        let guest = people::guest(wifi, &email).await;
        let pay = async |card, status| house.try_card(&guest, card).await.expect(status);
        match self {
            Self::Buys => {
                house.join_queue(wifi, &email).await;
                pay(CARD_THAT_PAYS, 200).await;
            }
            Self::BuysWithSecondCard => {
                pay(BAD_CARD, 402).await;
                pay(CARD_THAT_PAYS, 200).await;
            }
            Self::MistypesAddress => {
                for typo in [new_email("studnet"), new_email("stduent")] {
                    house.ask_for_code(wifi, &typo).await;
                    house.ask_for_code(wifi, &typo).await;
                }
            }
            Self::MistypesPromoCode => {
                for _ in 0..5 {
                    let reply = CodeRoute::Hold.send(&guest, &house.event, TYPO).await;
                    reply.problem(422, "promo_refused");
                }
            }
            Self::TriesSeats => {
                for _ in 0..5 {
                    hold_and_release(house, &guest).await;
                }
            }
            Self::HasNoMoney => {
                pay(BAD_CARD, 402).await;
                pay(BAD_CARD, 402).await;
            }
        }
    }
}

async fn hold_and_release(house: &House, guest: &Client) {
    let holds = format!("/event/{}/hold", house.event);
    let hold = async || guest.post(&holds, &best(1)).await;
    let held = within_request_limits(&house.cluster, hold).await.expect(201);
    let release = async || guest.delete(&format!("{holds}/{}", shop::id(&held))).await;
    within_request_limits(&house.cluster, release).await.expect(204);
}
