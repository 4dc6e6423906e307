"""Maps the reasons of Kubernetes' errors to their statuses in HTTP."""
CODES = {"BadRequest": 400, "NotFound": 404, "AlreadyExists": 409, "Conflict": 409, "Invalid": 422,
         "InternalError": 500, "Timeout": 504}
