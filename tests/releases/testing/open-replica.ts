import { type Commands, createReplica, type Machine, type Replica } from '@quorate/cluster'
import { freePorts } from '@quorate/operating-system/free-ports'
import { onTestFinished } from 'vitest'

/** Starts the only replica of a cluster with the settings that the releases used, and closes it after the test. */
export async function openReplica<
  State extends object,
  UserCommands extends Commands<State>,
  PreviousState extends object,
>(
  directory: string,
  machine: Machine<State, UserCommands, PreviousState>,
): Promise<Replica<State, UserCommands, PreviousState>> {
  const replica = await createReplica({
    machine,
    members: (await freePorts(1)).map((port) => `127.0.0.1:${port}`),
    self: 0,
    directory,
    parameters: { snapshotEntries: 20 },
    timeoutMs: 90_000,
  })
  onTestFinished(() => replica.close())
  await replica.ready()
  return replica
}
