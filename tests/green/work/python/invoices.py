async def send() -> None:
    print("sent")
