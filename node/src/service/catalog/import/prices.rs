//! Gives each price level of an imported event's plan its price.

use boxoffice_api::backend::{ImportItem, ImportMessage, ImportReason, Problem};
use boxoffice_search::fold;

use super::problem;

/// One price for each of `levels`, which are the names of the plan's.
pub fn of_levels(
    item: &ImportItem,
    levels: &[&str],
    warnings: &mut Vec<ImportMessage>,
) -> Result<Vec<u64>, Problem> {
    let mut warn = |warning: ImportMessage| {
        if !warnings.contains(&warning) {
            warnings.push(warning);
        }
    };
    let mut prices = vec![None; levels.len()];
    for (name, price) in &item.level_prices {
        match find(levels, name).map(|at| prices[at].replace(*price)) {
            Some(None) => (),
            Some(Some(_)) => {
                let detail = format!("{name:?} is a price level that has a price already");
                return Err(problem("/level_prices", "duplicate", detail));
            }
            None => {
                warn(
                    ImportMessage::new(ImportReason::UnknownLevel)
                        .value(name)
                        .other(levels.join(", ")),
                );
            }
        }
    }

    let columns = |all: &mut dyn Iterator<Item = &&str>| {
        Vec::from_iter(all.map(|name| format!("\"price {name}\""))).join(", ")
    };
    if levels.len() > 1 && item.level_prices.is_empty() {
        let warning = ImportMessage::new(ImportReason::OnePrice).value(&item.place.name);
        warn(warning.other(columns(&mut levels.iter())));
    }
    Option::from_iter(prices.iter().map(|own| own.or(item.price))).ok_or_else(|| {
        let mut lacking = levels.iter().zip(&prices).filter(|one| one.1.is_none()).map(|one| one.0);
        let detail = format!("a price level has no price: fill in {}", columns(&mut lacking));
        problem("/level_prices", "missing", detail)
    })
}

/// The level of this name. A number is the level whose name ends with it, as "Category 2" does. If
/// no name ends with a number, it counts the levels from 1.
fn find(levels: &[&str], name: &str) -> Option<usize> {
    let number_in =
        |name: &str| name.rsplit(|one: char| !one.is_ascii_digit()).next()?.parse().ok();
    levels.iter().position(|level| fold(level) == fold(name)).or_else(|| {
        let number: usize = name.parse().ok()?;
        if levels.iter().any(|level| number_in(level).is_some()) {
            return levels.iter().position(|level| number_in(level) == Some(number));
        }
        number.checked_sub(1).filter(|at| *at < levels.len())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_level_is_found_by_its_name_or_its_number() {
        let found = |levels: &[&str]| ["RANG", "1", "2", "3"].map(|name| find(levels, name));
        assert_eq!(found(&["Parkett", "Rang"]), [Some(1), Some(0), Some(1), None]);
        assert_eq!(found(&["Loge", "PK 2", "PK1"]), [None, Some(2), Some(1), None]);
    }
}
