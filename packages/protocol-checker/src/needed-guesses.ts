import type { ExploredViolation } from '@quorate/model-checker'
import {
  optionsOfSubject,
  replayViolation,
} from '@quorate/model-checker/counterexample/counterexample-replay'
import { userSettingsOf } from '@quorate/model-checker/deep/trials'
import type { Protocol } from '@quorate/protocol-api'
import { guessedParameters } from '@quorate/protocol-api/worlds/small-counts'
import { withWorldDefaults } from '@quorate/protocol-api/worlds/world-parameters'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { stoppable } from '@quorate/user-code/watchdog/watchdog'
import type { CheckSubject } from './check-subject.ts'
import type { RandomSearches } from './random-searches.ts'
import type { FailedRun } from './simulations/simulation-batch.ts'
import type { TrialTask } from './trial-task.ts'

type Values = { readonly [name: string]: number }

/** No simulation of a check is longer. */
const maxEvents = 150_000

/** The parameters for which the random searches of this subject guess, each with the values that they try. */
export function possibleGuesses({ protocol, deep }: CheckSubject): Map<string, number[]> {
  if (!protocol || !deep || deep.inputs.onlyOwnWorlds) return new Map()
  return new Map(guessedParameters(protocol, userSettingsOf(deep.inputs).parameters ?? {}))
}

/** The values of a run that the check may have guessed. The protocol may also have chosen such a value itself. */
export function guessesIn(
  subject: CheckSubject,
  { parameters = {} }: Pick<Scenario, 'parameters'>,
): Values {
  const possible = possibleGuesses(subject)
  return only(parameters, (name, value) => possible.get(name)?.includes(value))
}

/**
 * The guessed values without which the run that these searches have found does not show its violation. Empty if they
 * have found none. It uses the original run, because a shrunk run also fixes the defaults that follow from a guess.
 */
export async function neededGuesses(
  subject: CheckSubject,
  { simulated, deep }: RandomSearches,
): Promise<Values> {
  const failure = simulated.at(-1)?.failure
  if (failure) return neededInSimulation(subject, failure)
  const { task, result } = deep?.trials.at(-1) ?? {}
  return task && result?.violation ? neededInTrial(subject, task, result.violation) : {}
}

async function neededInSimulation(
  subject: CheckSubject,
  { scenario, property }: FailedRun,
): Promise<Values> {
  const guesses = guessesIn(subject, scenario)
  const needed = await fewestOf(guesses, (kept) => {
    const others = only(scenario.parameters ?? {}, (name) => !Object.hasOwn(guesses, name))
    const experiment = new Experiment(planOf({ ...scenario, parameters: { ...others, ...kept } }))
    if (!experiment.advance(maxEvents)) experiment.world.finish()
    const { properties, outside } = experiment.report(0)
    return !outside && properties.some(({ name, witness }) => name === property.name && witness)
  })
  // Only a batch can tell whether a stall is excused, or whether a property fails more often than its bound allows.
  const isProof =
    property.kind === 'safety' &&
    !subject.protocol?.rateBounds?.some((bound) => bound.property === property.name)
  return isProof || Object.keys(needed).length > 0 ? needed : guesses
}

function neededInTrial(
  subject: CheckSubject,
  { protocol: name, world }: TrialTask,
  { property, path: steps }: ExploredViolation,
): Promise<Values> {
  const protocol = subject.protocol as Protocol
  const given = subject.deep && userSettingsOf(subject.deep.inputs).parameters
  const declared = only(world.parameters ?? {}, (parameter, value) =>
    protocol.node.schema.parameters[parameter]?.valuesToTry?.includes(value),
  )
  return fewestOf(guessesIn(subject, world), (kept) => {
    // The world's defaults may follow from a guess, so they are computed again.
    const parameters = { ...declared, ...kept, ...given }
    const changed = withWorldDefaults(protocol, { ...world, parameters })
    const options = optionsOfSubject({ protocol: name, world: changed as never })
    return replayViolation(options, { property, steps }).broken !== undefined
  })
}

/** Leaves out one guess after another, for as long as the run still shows the violation. */
async function fewestOf(guesses: Values, violatesWith: (kept: Values) => boolean): Promise<Values> {
  const violates = async (kept: Values) => {
    try {
      return await stoppable(() => violatesWith(kept))
    } catch {
      // The protocol refuses these values, or a step of the run is impossible with them.
      return false
    }
  }
  if (Object.keys(guesses).length === 0 || (await violates({}))) return {}
  let needed = guesses
  for (const left of Object.keys(guesses)) {
    const others = only(needed, (name) => name !== left)
    if (Object.keys(others).length > 0 && (await violates(others))) needed = others
  }
  return needed
}

function only(values: Values, isKept: (name: string, value: number) => unknown): Values {
  return Object.fromEntries(Object.entries(values).filter(([name, value]) => isKept(name, value)))
}
