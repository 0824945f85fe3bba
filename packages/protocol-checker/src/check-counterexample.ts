import {
  decodeCounterexample,
  encodeCounterexample,
  replayCounterexample,
} from '@quorate/model-checker'
import { diagramOfCounterexample } from '@quorate/model-checker/diagram/counterexample-diagram'
import type { View } from '@quorate/protocol-api'
import type { MessageDiagram } from '@quorate/reports/diagram/message-diagram'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import { shortCommand } from '@quorate/reports/output/explanation-report'
import { OutputFile } from '@quorate/reports/output/output-file'
import { DiagramFiles, type DiagramFlags } from '@quorate/reports/pages/diagram-files'
import type { DiagramPage } from '@quorate/reports/pages/diagram-page'
import { diagramOfRun } from '@quorate/simulator/diagram/run-diagram'
import {
  Experiment,
  planOf,
  replayCommand,
  type Scenario,
  traceFilePieces,
} from '@quorate/simulator/experiments'
import { explainRun } from '@quorate/simulator/explanation/explain-run'
import { version } from '@quorate/user-code/version'
import type { CheckReport } from './check-report.ts'
import { explainCounterexample } from './explanation/explain-counterexample.ts'
import { neededGuessesText } from './guessed-finding.ts'
import type { SimulationFailure } from './simulations/simulations-report.ts'

/** What repeats a violation: the model checker's file for `quorate replay`, or a simulation. */
export type Replay =
  | { readonly kind: 'counterexample'; readonly text: string }
  | { readonly kind: 'run'; readonly scenario: Scenario }

/** A violation that a check found. */
export interface FoundCounterexample {
  readonly replay: Replay
  /** Undefined if a simulation does not repeat. */
  readonly explanation: Explanation | undefined
  /** Draws every step, which replays a simulation once more. */
  readonly diagram: () => MessageDiagram
  readonly page: DiagramPage
}

/**
 * The counterexample of a report, replayed; undefined if the report has none.
 * @param commands those that repeat the violation: the check itself, and the replay of its file
 */
export function foundCounterexample(
  report: CheckReport,
  commands: { readonly check?: string | undefined; readonly replay?: string | undefined } = {},
): FoundCounterexample | undefined {
  const searches = violatingSearches(report)
  const failure = searches.simulations?.failure
  const found = failure && !failure.shorter ? ofSimulation(searches, failure) : ofWorld(searches)
  if (!found?.explanation) return found
  const ofRun = found.replay.kind === 'run' ? replayCommand(found.replay.scenario) : undefined
  const [first, ...others] = [commands.replay, ofRun, commands.check].filter(
    (command) => command !== undefined,
  )
  const command = first === undefined ? {} : { command: shortCommand(first, ...others) }
  const { summary } = found.explanation
  const explanation = {
    ...found.explanation,
    ...(report.neededGuesses && {
      summary: `${summary} ${neededGuessesText(report.neededGuesses)}`,
    }),
    ...command,
  }
  return { ...found, explanation, page: { ...found.page, explanation, verdict: report.verdict } }
}

/** The report, with the worlds and simulations that have its counterexample even if that needs guessed values. */
export function violatingSearches(report: CheckReport): CheckReport {
  return { ...report, ...report.guessedViolation }
}

/** The report with the explanation of its violation, if it has one. */
export function withExplanation(
  report: CheckReport,
  found: FoundCounterexample | undefined,
): CheckReport {
  return found?.explanation ? { ...report, explanation: found.explanation } : report
}

function ofWorld(report: CheckReport): FoundCounterexample | undefined {
  const { subject, worlds, simulations } = report
  const shorter = simulations?.failure?.shorter
  const search = shorter ? 'deep' : report.search
  const found = shorter ?? worlds.find(({ counterexample }) => counterexample)
  if (!found?.counterexample) return undefined
  const { property, message, nodes, steps, cycle = [] } = found.counterexample
  // If a node throws as it starts, there is no state to draw or replay.
  if (property === 'assertion' && steps.length === 0) return undefined
  const text = encodeCounterexample({
    quorate: version,
    protocol: subject,
    world: found.world as object as { readonly [name: string]: View },
    property,
    message,
    nodes,
    steps: [...steps, ...cycle],
    ...(cycle.length > 0 ? { lasso: steps.length } : {}),
  })
  const counterexample = decodeCounterexample(text)
  const replayed = replayCounterexample(counterexample)
  return {
    replay: { kind: 'counterexample', text },
    explanation: explainCounterexample(counterexample, replayed),
    diagram: () => diagramOfCounterexample(counterexample, replayed),
    page: {
      title: titleOf(subject, property),
      lead: `${message}.`,
      counts: 'step',
      foot: `Quorate ${version}; ${found.name}; found by quorate check, ${search}.`,
    },
  }
}

function ofSimulation({ subject }: CheckReport, failure: SimulationFailure): FoundCounterexample {
  // A replay of a scenario that expects its violation would exit with 0.
  const { expect: _, ...scenario } = (failure.shrunk ?? failure).scenario
  const experiment = new Experiment(planOf(scenario)).complete()
  return {
    replay: { kind: 'run', scenario },
    explanation: explainRun(experiment),
    diagram: () => diagramOfRun(experiment),
    page: {
      title: titleOf(subject, failure.property),
      lead: `${failure.because}.`,
      counts: 'event',
      foot: `Quorate ${version}; found by quorate check; ${replayCommand(scenario)}`,
    },
  }
}

function titleOf(subject: string, property: string): string {
  return `${subject}: how ${property} breaks`
}

/** The files that a violation is written to. */
interface CounterexampleFlags extends DiagramFlags {
  readonly trace?: string
}

/**
 * The files for a violation. They are opened before the exploration, so that a command fails before its
 * work.
 */
export class CounterexampleFiles {
  readonly #trace: OutputFile | undefined
  readonly #pictures: DiagramFiles

  /** @throws UsageError if a file cannot be written */
  constructor(flags: CounterexampleFlags) {
    this.#trace = flags.trace === undefined ? undefined : new OutputFile(flags.trace)
    try {
      this.#pictures = new DiagramFiles(flags)
    } catch (error) {
      this.#trace?.discard()
      throw error
    }
  }

  /** For a check without a counterexample, `--html` gets its report. */
  writePage(page: () => string): void {
    this.#pictures.writePage(page)
  }

  write({ replay, diagram, page }: FoundCounterexample): void {
    this.#trace?.write(replay.kind === 'run' ? traceOf(replay.scenario) : Buffer.from(replay.text))
    if (this.#pictures.areWanted) this.#pictures.write(diagram(), page)
  }

  /** Deletes the files that were begun and not written. */
  discard(): void {
    this.#trace?.discard()
    this.#pictures.discard()
  }
}

function traceOf(scenario: Scenario) {
  const { world: simulator } = new Experiment(planOf(scenario), { recordTrace: true }).complete()
  return traceFilePieces(scenario, simulator.trace, true)
}
