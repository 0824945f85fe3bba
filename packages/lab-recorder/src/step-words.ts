import { capitalize } from '@quorate/protocol-api/text/caption-text'
import { type MessageDiagram, momentWords } from '@quorate/reports/diagram/message-diagram'
import { diagramOfWatched } from '@quorate/simulator/diagram/run-diagram'
import type { WatchedRun } from '@quorate/simulator/diagram/watched-run'
import type { RecordingStep } from './recording.ts'

type StepWords = Pick<RecordingStep, 'title' | 'details'>

/** Describes a step in the words of its moment in a diagram. */
export function stepWords(diagram: MessageDiagram, number: number): StepWords {
  const index = diagram.moments.findIndex((moment) => moment.number === number)
  // A recording has its own list of the messages that a step sends, and knows when a received message was sent.
  const arrows = diagram.arrows.flatMap((arrow) =>
    arrow.ended === index ? { ...arrow, sent: index } : [],
  )
  const [title = '', ...details] = momentWords({ ...diagram, arrows }, index).map(capitalize)
  return details.length > 0 ? { title, details } : { title }
}

/** Describes one event of a simulated run in the words of the run's diagram. */
export function eventWords(watched: WatchedRun, event: number): StepWords {
  const diagram = diagramOfWatched(watched, { events: [event], omitted: undefined }, undefined)
  return stepWords(diagram, event)
}
