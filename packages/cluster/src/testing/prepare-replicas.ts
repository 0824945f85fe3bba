import { freePorts } from '@quorate/operating-system/free-ports'
import { onTestFinished } from 'vitest'
import { createReplica, type ReplicaOptions } from '../replica/create-replica.ts'
import type { ReplicaEvent } from '../replica/events.ts'
import type { Commands, Machine } from '../replica/machine.ts'
import { pollOptions } from './library-clients.ts'
import { quickRaft } from './start-cluster.ts'
import { temporaryDirectory } from './temporary-directory.ts'

/** Addresses and directories for replicas of a machine, of which the first `count` are the initial members. */
export async function prepareReplicas<State extends object, UserCommands extends Commands<State>>(
  count: number,
  machine: Machine<State, UserCommands>,
) {
  type Options = Partial<ReplicaOptions<State, UserCommands>>
  const addresses = (await freePorts(6)).map((port) => `127.0.0.1:${port}`)
  const at = (index: number) => addresses[index] as string
  const folder = temporaryDirectory()
  const start = async (index: number, options: Options = {}) => {
    const events: ReplicaEvent[] = []
    const replica = await createReplica({
      machine,
      members: addresses.slice(0, count),
      self: at(index),
      directory: `${folder}/${index}`,
      parameters: quickRaft,
      timeoutMs: pollOptions.timeout,
      onEvent: (event) => void events.push(event),
      ...options,
    })
    onTestFinished(() => replica.close())
    const warnings = (kind: ReplicaEvent['kind']) =>
      events.flatMap((one) => (one.kind === kind && one.level === 'warning' ? [one.message] : []))
    return Object.assign(replica, { events, warnings })
  }
  const startThree = async (options: Options | ((index: number) => Options) = {}) => {
    const startAt = (index: number) =>
      start(index, typeof options === 'function' ? options(index) : options)
    const all = await Promise.all([startAt(0), startAt(1), startAt(2)])
    await Promise.all(all.map((replica) => replica.ready()))
    return all
  }
  return { at, folder, start, startThree }
}
