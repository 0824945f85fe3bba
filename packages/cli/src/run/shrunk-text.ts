import { formatInteger } from '@quorate/primitives/quantity'
import { columnsOf, labelled, labelledCommand } from '@quorate/reports/output/text-layout'
import { replayCommand, type Shrunk, sizeText } from '@quorate/simulator/experiments'
import { withNpx } from '../output/with-npx.ts'

const labelWidth = 15
/** A longer command is not shown: the text then advises to keep the scenario in a file. */
export const maxCommandLength = 480

/**
 * How far a failing run was shrunk, and the command that runs the shrunk scenario.
 * @param path of the file that the shrunk scenario is written to; undefined if there is none
 * @param explained the command of the shrunk run's explanation, if it has one
 */
export function shrunkText(
  shrunk: Shrunk,
  path: string | undefined,
  explained: string | undefined,
  columns = columnsOf(process.stdout),
): string {
  const { from, to, complete, tests, because, scenario } = shrunk
  const row = (label: string, text: string) => labelled(`  ${label}`, labelWidth, text, columns)
  const command = path === undefined ? replayCommand(scenario) : `quorate run ${quotedPath(path)}`
  const lines = [
    row('shrunk', `${sizeText(from)} → ${sizeText(to)}`),
    ...(explained === undefined ? [row('', because)] : []),
    ...(complete ? [] : [row('', `not yet minimal: ${formatInteger(tests)} runs were tried`)]),
  ]
  if (command !== explained)
    lines.push(
      command.length <= maxCommandLength
        ? labelledCommand('', labelWidth, withNpx(command), columns)
        : row('', 'its scenario is long: save it to a file with --shrunk smallest.yaml'),
    )
  return `${lines.join('\n')}\n`
}

/**
 * The path as a shell word. It gets `./` if it has no dot or slash, since it would be mistaken for a
 * protocol.
 */
export function quotedPath(path: string): string {
  const named = /[./\\]/.test(path) ? path : `./${path}`
  return /^[\w.,:=@%+/-]+$/.test(named) ? named : `'${named.replaceAll(`'`, `'\\''`)}'`
}
