import { expect, test } from 'vitest'
import { directoryNameOf } from './joiner-directory.ts'

test.for([
  ['Zoë', 'zoë'],
  ['..', '__'],
  ['/a\\b c', '_a_b_c'],
  ['up.pid', 'up_pid'],
  ['lock', 'lock_'],
  ['Con', 'con_'],
] as const)('the node %s gets the directory %s', ([name, directory]) => {
  expect(directoryNameOf(name)).toBe(directory)
})
