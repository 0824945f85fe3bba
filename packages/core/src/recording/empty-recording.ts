import type { Recording } from './recording.ts'

/** A recording with no nodes and no steps. */
export const emptyRecording: Recording = {
  protocol: { name: '', title: '', family: '', shape: 'none', attacks: [] },
  scenario: undefined,
  nodes: 0,
  fromMicros: 0,
  toMicros: 0,
  isOver: true,
  endMicros: 0,
  steps: [],
  messages: [],
  glances: [],
  logs: [],
  family: {},
  told: [],
  faults: [],
  marks: [],
  verdicts: [],
  traceHash: '',
}
