import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { SimulatedDisk } from '../disk/simulated-disk.ts'
import { NodeDirectory } from './node-directory.ts'

test('hard links still name one file after the files are restored from the simulated disk', () => {
  const parent = mkdtempSync(join(tmpdir(), 'quorate-links-'))
  onTestFinished(() => rmSync(parent, { recursive: true }))
  const disk = new SimulatedDisk()
  for (const path of ['log', 'other']) disk.apply({ kind: 'open', inode: path, path })
  disk.apply({ kind: 'link', from: 'log', path: 'link' })
  const directory = new NodeDirectory(parent, 'n0')
  directory.replace(disk.tree())
  appendFileSync(join(directory.path, 'log'), 'a')
  const textOf = (name: string) => readFileSync(join(directory.path, name), 'utf8')
  expect(['link', 'other'].map(textOf)).toEqual(['a', ''])
})
