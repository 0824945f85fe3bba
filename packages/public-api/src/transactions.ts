export * from '@quorate/histories/isolation'
