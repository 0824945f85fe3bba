import type { Recording, RecordingStep } from '@quorate/lab-recorder'
import type { Micros } from '@quorate/protocol-api'
import type { Palette } from '../../ui/palette.ts'
import type { Lanes } from './lanes.ts'

/** The inputs for painting the space-time diagram. They do not depend on the cursor, so painted tiles can be kept. */
export interface DiagramLayout {
  readonly recording: Recording
  readonly lanes: Lanes
  readonly palette: Palette
  /** The steps that show a violation. */
  readonly broken: readonly RecordingStep[]
  /** The x coordinate at which the labels begin. */
  readonly labelX: number
  readonly width: number
  yOf(micros: Micros): number
  microsAt(y: number): Micros
  /** The virtual time that this many pixels represent, outside idle periods. */
  microsIn(pixels: number): Micros
}
