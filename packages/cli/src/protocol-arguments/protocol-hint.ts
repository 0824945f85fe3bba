import { nearestName } from '@quorate/primitives/nearest-name'
import { partsOf } from '@quorate/protocols/variant-name'
import { fileHint } from '@quorate/user-code/loader/file-hint'
import { exampleNames } from './example-names.ts'

/** The built-in protocols of the real chains that have an example too. */
const builtInProtocols: ReadonlyMap<string, string> = new Map([
  ['bitcoin', 'nakamoto'],
  ['ethereum', 'gasper'],
])

/** Says what to write instead of an unknown protocol's name, if the name stands for a file or an example. */
export function protocolHint(name: string, builtIn: readonly string[]): string | undefined {
  const { protocolName } = partsOf(name)
  const ofFile = fileHint(protocolName, 'protocol')
  // A planted bug follows the file's path, as it follows a name.
  if (ofFile !== undefined) return ofFile + name.slice(protocolName.length)
  const meant = nearestName(protocolName, [...builtIn, ...exampleNames])
  if (meant === undefined || builtIn.includes(meant)) return undefined
  const protocol = builtInProtocols.get(meant)
  return [
    ...(meant === protocolName ? [] : [`Did you mean ${meant}?`]),
    ...(meant === 'bitcoin' ? ['To start a private network, run quorate up bitcoin.'] : []),
    ...(protocol === undefined ? [] : [`The built-in protocol for ${meant} is ${protocol}.`]),
    `To use the example ${meant}, run quorate new ${meant} --example ${meant}, and then write ./${meant}.ts`,
  ].join(' ')
}
