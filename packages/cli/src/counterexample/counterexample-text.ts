import type { Counterexample } from '@quorate/model-checker'
import { columnsOfFiles } from '@quorate/reports/output/explanation-report'
import { columnsOf } from '@quorate/reports/output/text-layout'
import { type MessageDiagram, textDiagram } from 'quorate/diagram'

/** With its heading, the report of an exercise then has about 80 lines, which a reader can still take in. */
const maxLines = 70

/** The maximum width of a drawing. */
function diagramColumns(stream: NodeJS.WriteStream): number {
  return stream.isTTY ? columnsOf(stream) : columnsOfFiles
}

/** A diagram that is abridged to what explains its violation. */
export function diagramText(diagram: MessageDiagram): string {
  const columns = diagramColumns(process.stdout)
  return `${textDiagram(diagram, { columns, maxLines }).join('\n')}\n`
}

/** A diagram with every step. */
export function wholeDiagramText(diagram: MessageDiagram, ascii = false): string {
  return `${textDiagram(diagram, { columns: diagramColumns(process.stdout), ascii }).join('\n')}\n`
}

/** The name of the explored world; for a model, its parameters. */
export function worldName({ world }: Counterexample): string {
  if (typeof world.name === 'string') return world.name
  return Object.entries(world)
    .map(([name, value]) => `${name} ${JSON.stringify(value)}`)
    .join(', ')
}
