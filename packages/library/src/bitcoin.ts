export * from '@quorate/bitcoin'
