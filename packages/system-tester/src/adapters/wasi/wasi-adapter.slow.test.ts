import { writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { commandFor, programOf, transcriptOf } from '../testing/scripted-node.ts'

const sized = (bytes: readonly number[]) => [bytes.length, ...bytes]
const text = (name: string) => sized([...Buffer.from(name)])
const list = (...items: number[][]) => [items.length, ...items.flat()]
const section = (id: number, ...items: number[][]) => [id, ...sized(list(...items))]
const [i32, constant, call, end] = [0x7f, 0x41, 0x10, 0x0b]

/** A module that exits with the error number of `stat(path)`. Like wasi-libc, it looks in its first preopen. */
function statModule(path: string): Uint8Array {
  const type = (parameters: number, results: number) => [
    0x60,
    ...sized(Array(parameters).fill(i32)),
    ...sized(Array(results).fill(i32)),
  ]
  const wasi = (name: string, index: number) => [
    ...text('wasi_snapshot_preview1'),
    ...text(name),
    0,
    index,
  ]
  const statArguments = [3, 0, 0, path.length, 32].flatMap((value) => [constant, value])
  return Uint8Array.from([
    ...Buffer.from('\0asm\x01\0\0\0'),
    ...section(1, type(5, 1), type(1, 0), type(0, 0)),
    ...section(2, wasi('path_filestat_get', 0), wasi('proc_exit', 1)),
    ...section(3, [2]),
    ...section(5, [0, 1]),
    ...section(7, [...text('memory'), 2, 0], [...text('_start'), 0, 2]),
    ...section(10, sized([0, ...statArguments, call, 0, call, 1, end])),
    ...section(11, [0, constant, 0, end, ...text(path)]),
  ])
}

test.each([
  ['node.wasm', 0],
  ['etc', 44],
])("a module that ignores PWD looks for %s in the node's directory", async (path, errno) => {
  const command = commandFor('node.wasm', '')
  writeFileSync(command.bin, statModule(path))
  expect((await transcriptOf(await programOf(command))).failure).toBe(`exited with code ${errno}`)
})
