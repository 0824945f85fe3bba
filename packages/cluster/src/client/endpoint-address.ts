import type { Address } from '../network/address.ts'
import { parseAddress } from '../network/address.ts'
import { BadRequestError } from './client-errors.ts'

export interface EndpointAddress extends Address {
  /** As the user wrote it. */
  readonly name: string
  /** Whether it begins with `https://`. */
  readonly isSecure: boolean
}

/** @throws BadRequestError unless there is an address, and each is a different `HOST:PORT` or URL */
export function parseEndpoints(endpoints: readonly string[]): EndpointAddress[] {
  if (!Array.isArray(endpoints) || endpoints.length === 0) {
    throw new BadRequestError("there is no list of addresses: give one like ['127.0.0.1:2379']")
  }
  const addresses = endpoints.map(parseEndpoint)
  const repeated = addresses.find((one, index) =>
    addresses.slice(0, index).some(({ host, port }) => host === one.host && port === one.port),
  )
  if (repeated) throw new BadRequestError(`the address ${repeated.name} is given twice`)
  return addresses
}

function parseEndpoint(name: string): EndpointAddress {
  const address = typeof name === 'string' ? parseAddress(name) : undefined
  if (address) return { ...address, name, isSecure: name.trim().startsWith('https:') }
  throw new BadRequestError(`'${name}' is not an address: write HOST:PORT or https://HOST:PORT`)
}
