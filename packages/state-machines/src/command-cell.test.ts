import { expect, test } from 'vitest'
import { batchCell, commandCell } from './command-cell.ts'
import { encodeCommand, type KeyValueCommand } from './key-value-command.ts'

test('a command fits into a cell of a log diagram', () => {
  const commands: KeyValueCommand[] = [
    { kind: 'put', key: 'k2', value: 'v5' },
    { kind: 'put', key: 'colour', value: 'violet' },
    { kind: 'get', key: 'k2' },
    { kind: 'delete', key: 'k2' },
    { kind: 'compareAndSwap', key: 'k2', expected: undefined, value: 'v61' },
    { kind: 'range', prefix: 'k', limit: 10 },
  ]
  const cells = commands.map((command) => commandCell(encodeCommand(command)))
  expect(cells).toEqual(['k2=5', 'colour=…', 'k2?', '−k2', 'k2→61', 'k*?'])
  expect(commandCell(new Uint8Array([255, 0, 0]))).toBe('3 B')
})

test('the cell of a group of commands shows the first', () => {
  const bodies = ['v5', 'v6'].map((value) => ({
    body: encodeCommand({ kind: 'put', key: 'k2', value }),
  }))
  expect([[], bodies.slice(1), bodies].map(batchCell)).toEqual(['nothing', 'k2=6', 'k2=5…'])
})
