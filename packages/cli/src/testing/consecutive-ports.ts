import { freePorts } from '@quorate/operating-system/free-ports'

/** The first of `count` consecutive free ports, for `quorate up --port`. */
export async function firstOfFreePorts(count: number): Promise<number> {
  for (;;) {
    const ports = await freePorts(count)
    const [first = 0] = ports
    if (ports.every((port, i) => port === first + i)) return first
  }
}
