import { onOrOff, text, wholeNumber } from '@quorate/jobs/input/option-types'
import { checkOptions } from '@quorate/protocol-checker/check-options'
import type { GivenOptions } from '../input/table-flags.ts'
import { openFlag } from '../lab/found.ts'
import { engineFlags } from '../sweep/engine-flags.ts'
import { worldFlags } from './world-flags.ts'

/** The flags of `quorate check`: the options of the function, and those that only the command has. */
export const checkFlags = {
  model: {
    type: text,
    flag: '--model <name>',
    help: 'check a reference model, such as paxos-register',
  },
  worlds: { type: onOrOff, flag: '--worlds', help: 'list the default worlds of the protocol' },
  stage: {
    type: wholeNumber(1, 1_000),
    flag: '--stage <n>',
    help: 'check only this stage of an exercise',
  },
  trace: { type: text, flag: '--trace <file>', help: 'save the counterexample for quorate replay' },
  svg: { type: text, flag: '--svg <file>', help: 'draw the counterexample as an SVG diagram' },
  html: { type: text, flag: '--html <file>', help: 'write the report as an HTML page' },
  details: {
    type: onOrOff,
    flag: '--details',
    help: 'also print each world, property and parameter',
  },
  ...worldFlags,
  ...checkOptions,
  ...engineFlags,
  open: { type: onOrOff, flag: openFlag[0], help: openFlag[1] },
  json: { type: onOrOff, flag: '--json', help: 'print the result as JSON' },
}

export type CheckFlags = GivenOptions<typeof checkFlags>
