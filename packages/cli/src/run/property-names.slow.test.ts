import { catalogue } from '@quorate/protocols'
import type { PropertyReport } from '@quorate/simulator/experiments'
import { displayName } from 'quorate'
import { describe, expect, test } from 'vitest'
import { lightLoadSettings } from '../../../lab/src/page/scenario/light-load.ts'
import { fragmentOf } from '../../../lab/src/setting-texts.ts'
import { recordingOf } from '../../../lab/src/worker/whole-run.ts'
import { quorate, quorateJson } from '../testing/command.ts'

const namesIn = (text: string, line: RegExp) => [...text.matchAll(line)].map(([, name]) => name)
const namesOf = (parts: readonly { name: string }[]) => parts.map(({ name }) => name)

describe.for(catalogue)('$name', (protocol) => {
  test('has the same properties in the text of a run, in its JSON and in the lab', async () => {
    const light = lightLoadSettings(protocol.name, protocol.shape)
    const settings = [
      ...light.filter(([name]) => name !== 'for' && name !== 'until'),
      ['for', '2s'] as const,
    ]
    const words = ['run', protocol.name, ...settings.flatMap(([name, text]) => [`--${name}`, text])]
    const { properties } = await quorateJson(...words)
    const { stdout } = await quorate(...words, '--details')
    const names = namesOf(properties)
    expect(namesIn(stdout, /^ {2}\S (?:safety|liveness) +([^:\n]+)/gm)).toEqual(names)
    expect(names.map((name) => displayName(protocol, name))).toEqual(names)

    const { verdicts } = recordingOf(fragmentOf([['protocol', protocol.name], ...settings]))
    const inLab = verdicts.map(({ property }) => property)
    // The lab may leave out a property that the run has not exercised.
    const exercised = properties.filter(
      (property: PropertyReport) => property.examined?.count !== 0,
    )
    expect(inLab).not.toEqual([])
    expect(names).toEqual(expect.arrayContaining(inLab))
    expect(inLab).toEqual(expect.arrayContaining(namesOf(exercised)))
  })

  test('has the same properties in the text and the JSON of a check', async () => {
    const words = ['check', protocol.name, '--world', '1', '--states', '100', '--threads', '1']
    const { properties } = await quorateJson(...words)
    const { stdout } = await quorate(...words, '--details')
    const names = namesOf(properties)
    expect(names).not.toEqual([])
    const paragraph = stdout.split('\n\n').find((one) => one.startsWith('Properties\n'))
    const rows = namesIn(paragraph ?? '', /^[^\s-] (.+)/gm)
    expect(rows.map((row, i) => row?.slice(0, `${names[i]} `.length).trimEnd())).toEqual(names)
    expect(names.map((name) => displayName(protocol, name))).toEqual(names)
  })
})
