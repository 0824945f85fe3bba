import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import type { Served, Subject } from './subjects.ts'

/** The errors with which the product refuses its input. Any other error is a bug. */
const refusals =
  /^(LogDamageError|NotAMemberError|UsageError|BadRequestError|UnknownOutcomeError|RefusedError)$/

/** Undefined if the operation was refused. */
export async function unlessRefused<Result>(
  operation: Promise<Result>,
): Promise<Result | undefined> {
  try {
    return await operation
  } catch (error) {
    if (refusals.test((error as Error).name)) return undefined
    throw error
  }
}

/** The ports and the folder in which one trial after the other runs. */
export class Workspace {
  readonly folder: string
  readonly #ports: readonly number[]
  #paths = 0

  static async create(folder: string): Promise<Workspace> {
    return new Workspace(folder, await freePorts(6))
  }

  private constructor(folder: string, ports: readonly number[]) {
    this.folder = folder
    this.#ports = ports
  }

  /** A path that does not exist yet. */
  newPath(name: string): string {
    mkdirSync(this.folder, { recursive: true })
    this.#paths += 1
    return join(this.folder, `${name}-${this.#paths}`)
  }

  clear(): void {
    rmSync(this.folder, { recursive: true, force: true })
  }

  /**
   * Starts some members of a cluster, and returns what each one serves that neither refuses nor fails to answer.
   * @param directories by member; undefined for a member that stays down
   */
  async serve(
    subject: Subject,
    directories: readonly (string | undefined)[],
    timeoutMs: number,
  ): Promise<Served[]> {
    const ports = this.#ports.slice(0, directories.length)
    const starts = directories.flatMap((directory, self) => {
      if (directory === undefined) return []
      const clientPort = this.#ports[3 + self] as number
      return unlessRefused(subject.start({ directory, ports, self, clientPort, timeoutMs }))
    })
    const reads = starts.map(async (start) => {
      const member = await start
      return member && (await unlessRefused(member.read()))
    })
    await Promise.allSettled(reads)
    await Promise.allSettled(starts.map(async (start) => await (await start)?.close()))
    return (await Promise.all(reads)).filter((served) => served !== undefined)
  }
}
