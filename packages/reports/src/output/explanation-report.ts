import { styleText } from 'node:util'
import type { Explanation } from '../explanation/explanation.ts'
import { explanationLines } from '../explanation/explanation-text.ts'
import { headings } from '../explanation/sections.ts'
import { labelledCommand, wrapped } from './text-layout.ts'
import { styledAs, verdictWords } from './verdict-style.ts'

/** The width of a drawing that goes to a file or into an error, where there is no terminal to ask. */
export const columnsOfFiles = 120

/** A command that is longer than this is not the one to show, if another repeats the same run. */
const maxShortCommandLength = 200

/** How a report is printed. */
interface ReportStyle {
  /** Infinity leaves sentences and commands on one line. */
  readonly columns: number
  readonly ascii?: boolean | undefined
  /** Whether the verdict and the headings get a terminal's styles. */
  readonly isStyled?: boolean
  /** The verdict in the headline (default: `violated`). */
  readonly verdict?: keyof typeof verdictWords | undefined
  /** Makes a command ready to be typed. */
  readonly typed?: (command: string) => string
}

/** An explanation as the beginning of a report: the verdict, the parts, and the command that repeats the run. */
export function explanationReport(explanation: Explanation, style: ReportStyle): string[] {
  const { columns, ascii = false, isStyled = false, typed = String, verdict = 'violated' } = style
  const { summary, command } = explanation
  const word = verdictWords[verdict]
  const emphasize = (heading: string) => (isStyled ? styleText('bold', heading) : heading)
  const [first = '', ...more] = wrapped(`${word}: ${summary}`, columns - 2)
  const width = Number.isFinite(columns) ? columns : columnsOfFiles
  const repeat = (line: string) => emphasize(headings.command) + line.slice(headings.command.length)
  const label = `${headings.command}:`
  return [
    (isStyled ? styledAs(verdict, word) : word) + first.slice(word.length),
    ...more.map((line) => `  ${line}`),
    '',
    ...explanationLines(explanation, { columns: width, ascii, emphasize }),
    ...(command === undefined
      ? []
      : [repeat(labelledCommand(label, label.length + 1, typed(command), columns))]),
  ]
}

/** Of the commands that repeat a run, the first that is short, or else the shortest. */
export function shortCommand(...commands: [string, ...string[]]): string {
  const short = commands.find(({ length }) => length <= maxShortCommandLength)
  return short ?? commands.reduce((best, one) => (one.length < best.length ? one : best))
}
