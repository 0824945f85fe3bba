import type { AnyNode, AnyNodeClass, Host } from '@quorate/protocol-api'
import type { HostConfig, HostUnderTest } from '../host-under-test.ts'
import { simulatedHost } from '../simulated-host.ts'

export type AnyHost = Host<unknown, unknown, string>

/** A deliberately broken host, for mutation testing of the suite. */
export interface Breakage {
  /** A description of the fault. */
  readonly name: string
  /** The names of the tests that must detect it. */
  readonly detectedBy: readonly string[]
  readonly host: HostUnderTest
}

/** The simulator, running a different class or configuration from the one that it was given. */
export function simulatorWith(
  classOf: (nodeClass: AnyNodeClass) => AnyNodeClass,
  configOf: (config: HostConfig) => HostConfig = (config) => config,
): HostUnderTest {
  return {
    ...simulatedHost,
    start: (nodeClass, config, listener) =>
      simulatedHost.start(classOf(nodeClass), configOf(config), listener),
  }
}

/** A host with some of its members replaced. */
export function altered(host: AnyHost, changes: Partial<AnyHost>): AnyHost {
  return new Proxy(host, {
    get(target, name) {
      const value: unknown = Reflect.get(Object.hasOwn(changes, name) ? changes : target, name)
      return typeof value === 'function' ? value.bind(target) : value
    },
  })
}

/**
 * The simulator, with a host altered for each node. `changesOf` is called once per incarnation of a node, and may look at the running node.
 */
export function alteredHost(
  changesOf: (host: AnyHost, running: () => AnyNode) => Partial<AnyHost>,
): HostUnderTest {
  return simulatorWith(
    (nodeClass) =>
      class extends nodeClass {
        constructor(host: AnyHost, parameters: never) {
          super(
            altered(
              host,
              changesOf(host, () => this as AnyNode),
            ),
            parameters,
          )
        }
      },
  )
}
