import { styleText } from 'node:util'
import { type MessageDiagram, textDiagram } from '@quorate/core/diagram'
import { pluralize } from '@quorate/core/experiments'
import type { Counterexample, CounterexampleReplay } from '@quorate/core/model-checker'
import { abridgedLines } from '@quorate/engines/output/abridged-diagram'
import { displayNameIn } from '@quorate/engines/output/display-names'
import { columnsOf, wrapped } from '@quorate/engines/output/text-layout'
import { styledAs, verdictWords } from '@quorate/engines/output/verdict-style'

/** The width of a drawing that is written to a file, which has no terminal width. */
const columnsOfFiles = 120

/** The maximum width of a drawing. */
export function diagramColumns(stream: NodeJS.WriteStream): number {
  return stream.isTTY ? columnsOf(stream) : columnsOfFiles
}

/** A diagram as a report shows it: abridged to what explains the violation. */
export function diagramText(diagram: MessageDiagram): string {
  return `${abridgedLines(diagram, diagramColumns(process.stdout)).join('\n')}\n`
}

/** A diagram with every step. */
export function wholeDiagramText(diagram: MessageDiagram, ascii = false): string {
  return `${textDiagram(diagram, { columns: diagramColumns(process.stdout), ascii }).join('\n')}\n`
}

/** A replayed counterexample, for a person to read. */
export function counterexampleText(
  found: Counterexample,
  { broken }: CounterexampleReplay,
  diagram: MessageDiagram,
  ascii = false,
): string {
  const { protocol, property, steps, lasso = steps.length } = found
  const columns = diagramColumns(process.stdout)
  const word = verdictWords.violated
  const round = steps.length - lasso
  const again = round === 0 ? '' : `, and then ${round} again and again`
  const after = `after ${pluralize(lasso, 'step')}${again}`
  const [first = '', ...more] = wrapped(
    `${word}: ${displayNameIn(protocol, property)} ${after}: ${broken?.message}`,
    columns,
  )
  const heading = [
    `${styleText('bold', displayNameIn(protocol, protocol))}  ${worldName(found)}`,
    styledAs('violated', word) + first.slice(word.length),
    ...more.map((line) => `  ${line}`),
    '',
  ]
  return `${heading.join('\n')}\n${wholeDiagramText(diagram, ascii)}`
}

/** The name of the explored world; for a model, its parameters. */
export function worldName({ protocol, world }: Counterexample): string {
  if (typeof world.name === 'string') return displayNameIn(protocol, world.name)
  return Object.entries(world)
    .map(([name, value]) => `${name} ${JSON.stringify(value)}`)
    .join(', ')
}
