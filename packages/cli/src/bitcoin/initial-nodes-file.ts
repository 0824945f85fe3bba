import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { replaceFile } from '@quorate/bitcoin/storage/replace-file'
import { readText } from '@quorate/jobs/input/text-file'
import { firstLine, plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'

/** The nodes of `quorate up bitcoin`. Their directories have the same names. */
export const initialNames = ['alice', 'bob', 'carol']
export const initialNodesFileName = 'initial-nodes.json'
const format = 1

/** The ports of the last start, by node. */
export interface InitialPorts {
  readonly ports: readonly number[]
  readonly peerPorts: readonly number[]
}

/** What `quorate up bitcoin` saves in its folder. */
export interface InitialNodes extends InitialPorts {
  readonly genesis: string
  readonly targetSpacingSeconds: number
}

/**
 * @returns undefined unless `quorate up bitcoin` has created a network in this folder
 * @throws UsageError
 */
export function readInitialNodes(folder: string): InitialNodes | undefined {
  const path = join(folder, initialNodesFileName)
  if (!existsSync(path)) return undefined
  const text = readText(path)
  try {
    const found = JSON.parse(text) as InitialNodes & { readonly format: unknown }
    const checks = {
      format: found.format === format,
      genesis: /^[0-9a-f]{64}$/.test(found.genesis),
      targetSpacingSeconds: Number.isInteger(found.targetSpacingSeconds),
      ports: arePorts(found.ports),
      peerPorts: arePorts(found.peerPorts),
    }
    const wrong = Object.entries(checks).find(([, isRight]) => !isRight)
    if (wrong) throw new Error(`the field ${wrong[0]} is invalid`)
    return found
  } catch (error) {
    throw new UsageError(`${path} is damaged, or from a later version: ${firstLine(error)}`)
  }
}

function arePorts(value: unknown): boolean {
  return Array.isArray(value) && value.every((port) => Number.isInteger(port) && port > 0)
}

/** @throws UsageError */
export function writeInitialNodes(folder: string, initial: InitialNodes): void {
  const path = join(folder, initialNodesFileName)
  try {
    replaceFile(path, `${JSON.stringify({ format, ...initial }, null, 2)}\n`)
  } catch (error) {
    throw new UsageError(`cannot write '${path}': ${plainReason(error)}`)
  }
}
