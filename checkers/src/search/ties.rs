//! Decides histories in which operations of several processes touch at one time.
//!
//! Their order is not an interval order, and without one the general engine lacks the reductions that make it fast
//! ([`super::window`]). But two interval orders enclose it ([`super::problem`]): a violation of the one with fewer
//! constraints is real, and so is a valid order of the one with more. The three searches take turns. Each turn starts
//! again with eight times as many steps, so all turns together take little longer than the last one.

use super::problem::Problem;
use super::race;
use super::{Answer, Engine, Rival, Stopped};
use crate::budget::Meter;
use crate::specification::Transitions;
use crate::verdict::CauseKind;

/// The steps of the first turn, and for each operation.
const FIRST: u64 = 1 << 14;
const FIRST_PER_OPERATION: u64 = 16;
const GROWTH: u64 = 8;

/// Decides `problem`, of which `strict` has more constraints. If it is violated with fewer constraints, it loses those that
/// are not needed.
///
/// # Errors
/// The limit that was reached, and how many returns were passed.
pub(crate) fn decide(
    problem: &mut Problem,
    strict: &Problem,
    table: &mut Transitions<'_>,
    meter: &mut Meter<'_>,
    rival: Rival<'_>,
) -> Result<(Answer, &'static str), Stopped> {
    let loose = problem.loosened();
    let (mut try_loose, mut try_strict) = (true, true);
    let mut fuel = FIRST + FIRST_PER_OPERATION * problem.items.len() as u64;
    loop {
        if try_loose {
            match turn(&loose, table, meter, fuel, rival)? {
                Some((Answer::Violated(failure), engine)) => {
                    *problem = loose;
                    return Ok((Answer::Violated(failure), engine));
                }
                decided => try_loose = decided.is_none(),
            }
        }
        if try_strict {
            match turn(strict, table, meter, fuel, rival)? {
                Some((Answer::Holds(order), engine)) => return Ok((Answer::Holds(order), engine)),
                decided => try_strict = decided.is_none(),
            }
        }
        if !try_loose && !try_strict {
            return race::decide_beside(problem, table, meter, Engine::Auto, rival);
        }
        if let Some(decided) = turn(problem, table, meter, fuel, rival)? {
            return Ok(decided);
        }
        fuel = fuel.saturating_mul(GROWTH);
    }
}

/// The answer, if so many steps are enough.
fn turn(
    problem: &Problem,
    table: &mut Transitions<'_>,
    meter: &mut Meter<'_>,
    fuel: u64,
    rival: Rival<'_>,
) -> Result<Option<(Answer, &'static str)>, Stopped> {
    match meter.part(fuel, |meter| race::decide_beside(problem, table, meter, Engine::Auto, rival)) {
        Ok(decided) => Ok(Some(decided)),
        Err((CauseKind::Steps, passed)) => meter.step(0).map(|()| None).map_err(|kind| (kind, passed)),
        Err(stopped) => Err(stopped),
    }
}
