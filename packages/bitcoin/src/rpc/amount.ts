import { maxMoney } from '@quorate/bitcoin-rules'
import { RpcError } from '../rpc-error.ts'

const decimals = 8
/** Bitcoin Core cannot parse a longer number of satoshis. */
const maxDigits = 18

/** An amount in satoshis that JSON shows in BTC, with eight decimals. */
export class Amount {
  readonly satoshis: number

  constructor(satoshis: number) {
    this.satoshis = satoshis
  }

  toString(): string {
    return coinsText(this.satoshis)
  }
}

/** Formats 150,000,000 satoshis as `1.50000000`, with string operations to avoid rounding. */
export function coinsText(satoshis: number): string {
  const digits = String(Math.abs(satoshis)).padStart(decimals + 1, '0')
  const sign = satoshis < 0 ? '-' : ''
  return `${sign}${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`
}

/**
 * Parses a BTC amount, given as a number or a string, into satoshis.
 * @throws RpcError
 */
export function satoshisOf(coins: unknown): number {
  if (typeof coins !== 'number' && typeof coins !== 'string') {
    throw new RpcError('typeError', 'Amount is not a number or string')
  }
  const parts = /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d{1,2}))?$/i.exec(String(coins))
  if (parts === null) throw new RpcError('typeError', 'Invalid amount')
  const [, sign, whole = '', fraction = '', exponent = '0'] = parts
  const fractionDigits = fraction.length - Number(exponent)
  const digits = `${whole}${fraction}`
  const kept =
    fractionDigits <= decimals ? digits.padEnd(digits.length + decimals - fractionDigits, '0') : ''
  const tooFine = fractionDigits > decimals && !/^0*$/.test(digits.slice(decimals - fractionDigits))
  if (tooFine || kept.replace(/^0+/, '').length > maxDigits)
    throw new RpcError('typeError', 'Invalid amount')
  const satoshis = Number(kept || digits.slice(0, decimals - fractionDigits) || '0')
  if (sign === '-' || satoshis > maxMoney) throw new RpcError('typeError', 'Amount out of range')
  return satoshis
}
