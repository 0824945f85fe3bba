import { Recorder, type Recording } from '@quorate/lab-recorder'
import { parseDuration } from '@quorate/protocol-api/text/units'
import { catalogue } from '@quorate/protocols'
import { Experiment, planOf } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { firstComparison, settingsFor, withDefaultWorld } from '../compare/compared-settings.ts'
import { scenarioOf } from '../scenario-address.ts'
import type { SettingText } from '../setting-texts.ts'
import { timeScaleOf } from '../state/time-scale.ts'
import {
  byzantinePresetsFor,
  faultPresetsFor,
  faultsText,
  withFaultPreset,
} from './scenario/fault-presets.ts'
import { firstSettings } from './scenario/light-load.ts'
import { nodeFacts } from './step/node-facts.ts'

/** An identifier, a long hash, a time in microseconds, or a value that is missing. */
const internals = /[a-z][A-Z]|[\da-f]{16}|micros\b|undefined|NaN|\[object/

function recordingOf(settings: readonly SettingText[], events: number): Recording {
  const recorder = new Recorder(planOf(scenarioOf(settings)))
  recorder.advance(events)
  return recorder.takeWindow()
}

describe.for(catalogue)('$name', ({ name, shape, attacks }) => {
  const settings: SettingText[] = firstSettings(name, shape)
  const common = withDefaultWorld(firstComparison)

  test.for([
    ['the lab', settings],
    ['Compare', settingsFor(name, shape, common)],
  ] as const)('%s runs it with the page’s own settings, and the run is not empty', ([, given]) => {
    const experiment = new Experiment(planOf(scenarioOf(given)))
    const achieved = () =>
      shape === 'none' ? experiment.world.transmission.messages : experiment.decisions
    while (achieved() === 0 && !experiment.advance(100));
    expect(achieved()).toBeGreaterThan(0)
  })

  test('Compare starts it with each fault of the menu', () => {
    for (const preset of faultPresetsFor({ name: '', shape: 'log' }, 4)) {
      const chosen = settingsFor(name, shape, withFaultPreset(common, preset))
      expect(recordingOf(chosen, 20).steps, preset.text).not.toEqual([])
    }
  })

  test('the drawer describes its steps and nodes in words', () => {
    const recording = recordingOf(settings, 400)
    const titles = recording.steps.map(({ title }) => title)
    const facts = recording.steps.flatMap(({ node = 0, atMicros }) =>
      nodeFacts(recording, node, atMicros).map((fact) => `${fact.name}: ${fact.text}`),
    )
    const texts = new Set([
      ...titles,
      ...facts,
      ...recording.messages.map((one) => one.summary.text),
    ])
    expect(facts.length).toBeGreaterThanOrEqual(titles.length)
    expect(titles.filter((title) => /^\d/.test(title))).toEqual([])
    expect([...texts].filter((text) => internals.test(text))).toEqual([])
  })

  test('its first run has wide-area delays, and more nodes than a sample', () => {
    const recording = recordingOf(settings, 400)
    expect(timeScaleOf(recording).flightMicros).toBeGreaterThan(20_000)
    const { nodes, parameters } = planOf(scenarioOf(settings))
    if (name.startsWith('snow')) expect(nodes).toBeGreaterThanOrEqual(2 * Number(parameters.k))
  })

  test('each fault of the menu begins before that run ends', () => {
    const { nodes, endMicros } = planOf(scenarioOf(settings))
    for (const preset of faultPresetsFor({ name, shape }, nodes)) {
      const [, at = '0s'] = /@([^+]+)/.exec(preset.settings.join()) ?? []
      expect(parseDuration(at), preset.text).toBeLessThan(endMicros / 2)
    }
  })

  test('the fault menu offers each of its attacks, and each choice starts', () => {
    const presets = byzantinePresetsFor(recordingOf(settings, 0).protocol)
    expect(presets).toHaveLength(attacks.length + 2)
    for (const preset of presets) {
      const chosen = withFaultPreset(settings, preset)
      expect(faultsText(chosen, presets)).toBe(preset.text)
      expect(recordingOf(chosen, 20).nodeStates[0]?.[0]?.byzantineStrategy).toBeDefined()
    }
  })
})
