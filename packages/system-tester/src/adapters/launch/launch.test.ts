import { ProgramBuilds } from '@quorate/user-code/loader/program-builds'
import { expect, test } from 'vitest'
import { nativeCommandOf } from '../native-command.ts'
import { commandFor, neverAborted } from '../testing/scripted-node.ts'
import { launchOf } from './launch.ts'

test.each([
  ['a.mjs', '', { kind: 'javascript', options: [] }],
  ['a.py', '', { kind: 'python', interpreter: 'python3' }],
  ['a', '#!/usr/bin/env node\r\n', { kind: 'javascript', interpreter: 'node' }],
  [
    'a',
    '#! /opt/venv/bin/python3.12 -u\n',
    { interpreter: '/opt/venv/bin/python3.12', options: ['-u'] },
  ],
  ['a', '#!/usr/bin/env -S A=b=c node -r x\n', { options: ['-r', 'x'], env: { A: 'b=c' } }],
  [
    'a',
    '#!/usr/bin/env -S npx tsx --no-cache\n',
    { kind: 'javascript', options: ['--import=tsx'] },
  ],
  ['a.js', '#!/usr/bin/env bun\n', { kind: 'other' }],
  ['a.py', '#!/usr/bin/python3 -I\n', { kind: 'other' }],
  ['a.go', '', { kind: 'go-source' }],
  ['a.wasm', '\0asm', { kind: 'wasi' }],
  ['a', '\x7fELF', { kind: 'other' }],
])('the file %s that begins with %j is %j', (name, text, expected) => {
  expect(launchOf(commandFor(name, text))).toMatchObject(expected)
})

test.each([
  [
    'node',
    ['--no-warnings', import.meta.filename, '-x'],
    { options: ['--no-warnings'], script: import.meta.filename, args: ['-x'] },
  ],
  [
    'python3',
    ['-X', 'dev', '-m', 'a', '-x'],
    { options: ['-X', 'dev', '-m'], script: 'a', args: ['-x'] },
  ],
  ['node', ['-e', '1'], { kind: 'other' }],
  ['node', ['not-a-script'], { kind: 'other' }],
  ['python', [], { kind: 'other' }],
])('the interpreter %s with %j is %j', (name, args, expected) => {
  expect(launchOf(commandFor(name, '', args))).toMatchObject(expected)
})

test('in real time, a script that is not executable gets its interpreter', async () => {
  const builds = new ProgramBuilds()
  const command = commandFor('a', '#!/bin/sh -e\n', ['x'])
  expect(await nativeCommandOf(command, neverAborted, builds)).toEqual({
    executable: '/bin/sh',
    args: ['-e', command.bin, 'x'],
  })
  await expect(nativeCommandOf(commandFor('a', ''), neverAborted, builds)).rejects.toThrow(
    'chmod +x',
  )
})
