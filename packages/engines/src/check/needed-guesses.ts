import { listText } from '@quorate/core/captions/caption-text'
import { Experiment, planOf, type Scenario, withDrawnSettings } from '@quorate/core/experiments'
import type { CheckWorld } from '@quorate/core/model'
import { extendsBuiltIn } from '@quorate/core/model/built-in-parts'
import {
  optionsOfSubject,
  replayViolation,
} from '@quorate/core/model-checker/counterexample/counterexample-replay'
import { variantNamed } from '@quorate/core/protocols'
import { worldDefaults } from '@quorate/core/worlds/world-parameters'
import type { CheckSubject } from './check-subject.ts'
import type { SimulationFailure } from './simulations/simulations-report.ts'
import { mayBeGuess } from './varied-parameters.ts'
import type { CheckedWorldReport, CounterexampleReport } from './world-report.ts'

type Values = { readonly [name: string]: number }

/** A run that shows the violation. */
interface ViolatingRun {
  readonly parameters: Values
  violatesWith(parameters: Values): boolean
}

/** No simulation of a check is longer. */
const maxEvents = 150_000

/**
 * The guessed values that a violation needs. A value is needed if no run that shows the violation still shows it
 * without that value. The original run counts too, since a small count may only have helped to shrink it.
 */
export function neededGuesses(
  subject: CheckSubject,
  worlds: readonly CheckedWorldReport[],
  failure: SimulationFailure | undefined,
): Values {
  // The guesses for the built-in protocols are known to be allowed, and a user cannot declare their parameters.
  if (!subject.protocol || extendsBuiltIn(subject.protocol.node)) return {}
  const runs = violatingRuns(subject.name, worlds, failure)
  const found = violatedWorld(worlds, failure)?.world as CheckWorld | undefined
  const chosen = {
    ...(found && worldDefaults(subject.protocol, found.nodes)),
    ...(failure && chosenByProtocol(failure.scenario)),
  }
  let needed = Object.entries(runs[0]?.parameters ?? {}).filter(
    ([name, value]) => mayBeGuess(subject, name, value) && chosen[name] !== value,
  )
  if (needed.length === 0) return {}
  const violatesWithOnly = (kept: typeof needed) =>
    runs.some((run) => {
      const parameters = Object.entries(run.parameters).filter(
        ([name, value]) =>
          kept.some(([other]) => other === name) ||
          !mayBeGuess(subject, name, value) ||
          chosen[name] === value,
      )
      try {
        return run.violatesWith(Object.fromEntries(parameters))
      } catch {
        // The protocol refuses these values, or a step of the run is impossible with them.
        return false
      }
    })
  if (violatesWithOnly([])) return {}
  for (const guess of needed) {
    const others = needed.filter((one) => one !== guess)
    if (others.length > 0 && violatesWithOnly(others)) needed = others
  }
  return Object.fromEntries(needed)
}

/** The sentences that follow the headline of a violation that needs these guessed values. */
export function neededGuessesText(needed: Values): string {
  const settings = Object.entries(needed).map((pair) => pair.join('='))
  const [names, values, itsName] =
    settings.length === 1
      ? ['that parameter', 'value', "the parameter's name"]
      : ['those parameters', 'values', "the parameters' names"]
  return `This run needs ${listText(settings)}, which the check guessed from ${itsName}. If the protocol does not allow the guessed ${values}, declare valuesToTry for ${names}: a list of allowed values, or [] to keep the default.`
}

function violatedWorld(
  worlds: readonly CheckedWorldReport[],
  failure: SimulationFailure | undefined,
) {
  return failure ? failure.shorter : worlds.find(({ counterexample }) => counterexample)
}

/** The run that the report shows comes first. */
function violatingRuns(
  protocol: string,
  worlds: readonly CheckedWorldReport[],
  failure: SimulationFailure | undefined,
): ViolatingRun[] {
  const found = violatedWorld(worlds, failure)
  const ofWorld = found?.counterexample
    ? [runInWorld(protocol, found.world as CheckWorld, found.counterexample)]
    : []
  if (!failure) return ofWorld
  const scenarios = [...(failure.shrunk ? [failure.shrunk.scenario] : []), failure.scenario]
  return [...ofWorld, ...scenarios.map((one) => simulatedRun(one, failure.property))]
}

function runInWorld(
  protocol: string,
  world: CheckWorld,
  { property, steps, cycle = [] }: CounterexampleReport,
): ViolatingRun {
  const path = {
    property,
    steps: [...steps, ...cycle],
    ...(cycle.length > 0 && { lasso: steps.length }),
  }
  return {
    parameters: world.parameters ?? {},
    violatesWith(parameters) {
      const options = optionsOfSubject({ protocol, world: { ...world, parameters } as never })
      return replayViolation(options, path).broken !== undefined
    },
  }
}

function simulatedRun(scenario: Scenario, property: string): ViolatingRun {
  return {
    parameters: scenario.parameters ?? {},
    violatesWith(parameters) {
      const experiment = new Experiment(planOf({ ...scenario, parameters }))
      if (!experiment.advance(maxEvents)) experiment.world.finish()
      return experiment.properties().some(({ name, witness }) => name === property && witness)
    },
  }
}

/** The values that a planted bug or the protocol's `swarmSettings` gave to a simulation. */
function chosenByProtocol({ parameters: _, ...scenario }: Scenario): Values {
  const { mutant } = variantNamed(scenario.protocol)
  return { ...withDrawnSettings(scenario).parameters, ...mutant?.parameters }
}
