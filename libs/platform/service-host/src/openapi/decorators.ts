/** Shorthands for the most common uses of the decorators of `@nestjs/swagger`. */
import { applyDecorators } from '@nestjs/common';
import {
  ApiBody,
  ApiOperation,
  type ApiOperationOptions,
  ApiParam,
  type ApiParamOptions,
  ApiQuery,
  type ApiQueryOptions,
  ApiResponse,
  type ApiResponseOptions,
  type SchemaObject,
} from '@nestjs/swagger';
import { z } from 'zod';

/** Parameters in the path or the query, in the form of OpenAPI, as `queryParameter` makes them. */
export const ApiParameters = (...parameters: readonly object[]): MethodDecorator =>
  applyDecorators(
    ...parameters.map((one) =>
      'in' in one && one.in === 'path' ? ApiParam(one as unknown as ApiParamOptions) : ApiQuery(one as ApiQueryOptions),
    ),
  );

/** Why a request is refused, by status. Each answer has the error body of the contracts. */
export const ApiRefusals = (reasons: Readonly<Record<number, string>>): MethodDecorator & ClassDecorator =>
  applyDecorators(
    ...Object.entries(reasons).map(([status, description]) => ApiResponse({ status: Number(status), description })),
  );

export const ApiJsonBody = (schema: z.ZodType, { required = true } = {}): MethodDecorator =>
  ApiBody({ required, schema: requestSchema(schema) });

/** What a caller may send, in the form of OpenAPI. */
export const requestSchema = (schema: z.ZodType): SchemaObject =>
  z.toJSONSchema(schema, { target: 'openapi-3.0', io: 'input' }) as SchemaObject;

/** For a GET that several services answer, and that the contracts describe as an OpenAPI path. */
export function ApiContract(path: object | undefined): MethodDecorator {
  const { parameters = [], responses = {}, ...operation } = (path as { readonly get: ApiOperationOptions }).get;
  return applyDecorators(
    ApiOperation(operation),
    ApiParameters(...parameters),
    ...Object.entries(responses).map(([status, response]) =>
      ApiResponse({ ...response, status: Number(status) } as ApiResponseOptions),
    ),
  );
}
