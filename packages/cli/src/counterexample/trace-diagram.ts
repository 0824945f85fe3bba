import { formatInteger } from '@quorate/primitives/quantity'
import { UsageError } from '@quorate/primitives/usage-error'
import { type DiagramFlags, writeDiagram } from '@quorate/reports/pages/diagram-files'
import { brokenIn, diagramOfWatched, eventsToDraw } from '@quorate/simulator/diagram/run-diagram'
import { type ShownEvents, selectRange } from '@quorate/simulator/diagram/shown-events'
import { WatchedRun } from '@quorate/simulator/diagram/watched-run'
import {
  type Experiment,
  planOf,
  type RecordedRun,
  type RunReport,
} from '@quorate/simulator/experiments'
import { explainUnshrunk } from '@quorate/simulator/run/explained-run'
import { runToEnd, toVerdict } from '@quorate/simulator/run/run-to-end'
import type { MessageDiagram } from 'quorate/diagram'
import { exitCodeOf, exitCodes } from '../exit-codes.ts'
import { jsonText } from '../output/json-text.ts'
import { untilInterrupted } from '../process/terminal-job.ts'
import { compared, partUpTo, replayed, wholeOf } from '../run/recorded-run.ts'
import { wholeDiagramText } from './counterexample-text.ts'

/** The flags of `quorate replay` that ask for a diagram of a trace. */
export interface TraceDiagramFlags extends DiagramFlags {
  /** A range of events; true for the events that led to the violation. */
  readonly diagram?: string | true
  readonly past?: string
  readonly ascii?: boolean
  readonly json?: boolean
}

/** Whether a diagram of the trace is wanted. */
export function wantsDiagram({ diagram, svg, html }: TraceDiagramFlags): boolean {
  return diagram !== undefined || svg !== undefined || html !== undefined
}

/**
 * The events that the flags name; undefined for the events that led to the violation.
 * @throws UsageError for events that the trace does not have
 */
export function shownEvents(
  flags: TraceDiagramFlags,
  recorded: RecordedRun,
): ShownEvents | undefined {
  const { diagram, past } = flags
  if (past !== undefined) return { kind: 'past', of: [Number(past)] }
  if (diagram === undefined || diagram === true) return undefined
  const match = /^(\d+)-(\d+)$/.exec(diagram)
  const from = Number(match?.[1])
  const to = Math.min(Number(match?.[2]), recorded.events - 1)
  if (!match || from > Number(match[2]))
    throw new UsageError(`--diagram '${diagram}': expected a value like 100-140`)
  if (from > to)
    throw new UsageError(`--diagram '${diagram}': the trace ends with event ${recorded.events - 1}`)
  return { kind: 'range', from, to }
}

/**
 * Draws events of a recording: in the terminal, or into the files that the flags name. The run is replayed
 * only as far as the last of them.
 * @param shown undefined for the events that led to the violation
 */
export async function showRunDiagram(
  recorded: RecordedRun,
  shown: ShownEvents | undefined,
  flags: TraceDiagramFlags,
): Promise<number> {
  const drawn =
    shown?.kind === 'range'
      ? await drawnRange(recorded, shown)
      : await drawnCauses(recorded, shown?.of[0])
  if (typeof drawn === 'number') return drawn
  const { diagram, report, about, experiment } = drawn
  const isExplained = shown === undefined && flags.html !== undefined
  const because = report.because === undefined ? '' : `: ${report.because}`
  const isKnown = about === undefined || report.verdict === 'violated'
  writeDiagram(diagram, flags, {
    explanation: isExplained ? explainUnshrunk(experiment, report.replay) : undefined,
    title: diagram.title,
    lead: isKnown ? `${report.verdict}${because}.` : about,
    counts: 'event',
    foot: `${report.replay}; trace hash ${recorded.traceHash}`,
  })
  if (flags.json) {
    const document = { schema: 'quorate.diagram/1', diagram }
    process.stdout.write(jsonText(document))
  } else if (flags.diagram !== undefined) {
    process.stdout.write(`${diagram.title}\n${wholeDiagramText(diagram, flags.ascii)}`)
  }
  return isKnown ? exitCodeOf(report) : exitCodes.held
}

interface DrawnRun {
  readonly diagram: MessageDiagram
  readonly experiment: Experiment
  /** The report of the part that was replayed. */
  readonly report: RunReport
  /**
   * Says what is drawn. Only set if the run was not replayed to its end: then there is no verdict to
   * print.
   */
  readonly about: string | undefined
}

/** The events to draw are known beforehand, so one replay up to the last of them is enough. */
async function drawnRange(
  recorded: RecordedRun,
  range: Extract<ShownEvents, { kind: 'range' }>,
): Promise<DrawnRun | number> {
  const selection = selectRange(range, recorded.events)
  const watched = new WatchedRun(planOf(recorded.scenario), selection.events)
  const part = partUpTo(range.to, recorded)
  const run = await compared(recorded, part, watched.experiment)
  if (typeof run === 'number') return run
  if ((await untilInterrupted((job) => toVerdict(run.experiment, run, job))).interrupted)
    return exitCodes.interrupted
  const about = `Events ${range.from} to ${range.to} of ${formatInteger(recorded.events)}.`
  return {
    diagram: diagramOfWatched(watched, selection, brokenIn(run.experiment)),
    experiment: run.experiment,
    report: run.experiment.report(0),
    about: part.toEnd ? undefined : about,
  }
}

/**
 * Draws what may have caused an event, or the violation. The first replay finds these events, the
 * second watches them.
 */
async function drawnCauses(
  recorded: RecordedRun,
  event: number | undefined,
): Promise<DrawnRun | number> {
  const part = event === undefined ? wholeOf(recorded) : partUpTo(event, recorded)
  const run = await replayed(recorded, part, { recordCauses: true })
  if (typeof run === 'number') return run
  const { experiment } = run
  if ((await untilInterrupted((job) => toVerdict(experiment, run, job))).interrupted)
    return exitCodes.interrupted
  const shown = event === undefined ? {} : { shown: { kind: 'past', of: [event] } as const }
  const selection = eventsToDraw(experiment, shown)
  const watched = new WatchedRun(experiment.plan, selection.events)
  const again = await untilInterrupted((job) =>
    runToEnd(watched.experiment, job, (selection.events.at(-1) ?? 0) + 1),
  )
  if (again.interrupted) return exitCodes.interrupted
  return {
    diagram: diagramOfWatched(watched, selection, brokenIn(experiment)),
    experiment,
    report: experiment.report(0),
    about: event === undefined || part.toEnd ? undefined : `What may have caused event ${event}.`,
  }
}
